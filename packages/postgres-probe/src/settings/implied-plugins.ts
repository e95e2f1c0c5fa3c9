import { addPlugins, listDeclaredPlugins, pluginsParameter } from '../slots/output-plugins.js';
import type { ClusterValues } from './read-settings.js';
import type { WantedSettings } from './wanted-settings.js';

/** Adds the slots' output plugins to the wanted parameters, if the members' release would reject them otherwise. Pure. */
export function implyPlugins(
  { members, primary, config }: ClusterValues,
  wanted: WantedSettings,
): WantedSettings {
  const current = primary.values[pluginsParameter];
  if (current === undefined || members.some(({ values }) => values[pluginsParameter] === undefined))
    return wanted;
  const named = Object.values(wanted.slots).flatMap((slot) => (slot ? slot.plugin : []));
  const allowed = wanted.parameters[pluginsParameter] ?? current;
  const value = addPlugins(allowed, [...listDeclaredPlugins(config), ...named]);
  return value === allowed
    ? wanted
    : { ...wanted, parameters: { ...wanted.parameters, [pluginsParameter]: value } };
}
