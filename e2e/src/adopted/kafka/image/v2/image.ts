import { defineKafkaImage } from '../kafka-image.js';

/** Kafka 4.1.0. */
export const image = defineKafkaImage('v2', '4.1.0');
