// The errors that a command line tells apart, and its output, without the AWS and Terraform code of the main entry point.
export { ConfigUnreadable } from './config/load.js';
export { printJson, printText, recordFailure, recordOutput, recordResult, say } from './program/say.js';
export { TerraformFailed } from './provisioned/terraform/terraform.js';
