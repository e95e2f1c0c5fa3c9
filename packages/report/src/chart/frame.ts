import { scaleLinear } from 'd3-scale';
import type { Stretch } from '../model/instants.js';
import type { Content } from '../markup.js';

/** The chart's width in SVG units. The page scales it to the available width. */
export const chartWidth = 1200;
const gutter = 132;
const margin = 14;

/** The time axis that every track shares. */
export interface Frame {
  readonly left: number;
  readonly right: number;
  readonly window: Stretch;
  /** The x coordinate of a time, clamped to the window. */
  readonly x: (at: number) => number;
}

/** One row of the chart, with its own origin at the top. */
export interface Track {
  readonly label: Content;
  readonly note: string;
  readonly height: number;
  readonly drawn: Content;
}

/** Rounds a coordinate to a tenth of a unit. More digits are invisible and double the file size. */
export function at(number: number): string {
  return String(Math.round(number * 10) / 10);
}

/** The time axis for a window. An empty window is extended to one second. */
export function frameOf(window: Stretch): Frame {
  const to = window.to > window.from ? window.to : window.from + 1000;
  const left = gutter;
  const right = chartWidth - margin;
  const scale = scaleLinear([window.from, to], [left, right]).clamp(true);
  return { left, right, window: { from: window.from, to }, x: (instant) => scale(instant) };
}

/** The position and width of a time span, with a minimum width so that short ones stay visible. */
export function extent(frame: Frame, { from, to }: Stretch, least = 1.5): { x: number; width: number } {
  const x = frame.x(from);
  return { x, width: Math.max(least, frame.x(to) - x) };
}

/** Estimates the width of a text at font size 11, to decide whether a label fits. Browsers differ, so a label that barely fits is omitted. */
export function textWidth(text: string): number {
  return text.length * 6.3;
}

/** Truncates a text to a width. */
export function fitted(text: string, width: number): string {
  const most = Math.floor(width / 6.6);
  return text.length <= most ? text : `${text.slice(0, most - 1)}…`;
}

/** The width available for a track's label. */
export const labelWidth: number = gutter - 10;
