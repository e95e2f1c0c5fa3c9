import { defineKafkaImage } from '../kafka-image.js';

/** Kafka 3.9.1. */
export const image = defineKafkaImage('v1', '3.9.1');
