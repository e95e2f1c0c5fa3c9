// The errors that a command line tells apart, without the AWS and Terraform code of the main entry point.
export { ConfigUnreadable } from './config/load.js';
export { say } from './program/say.js';
export { TerraformFailed } from './provisioned/terraform/terraform.js';
