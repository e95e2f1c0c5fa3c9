/** A Terraform configuration with two groups and their hooks: one uses a launch template, the other a launch configuration. */
export const groupConfiguration: string = `
terraform {
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "5.100.0"
    }
  }
}

provider "aws" {}

variable "image" {}

resource "aws_vpc" "this" {
  cidr_block = "10.0.0.0/16"
}

resource "aws_subnet" "this" {
  vpc_id     = aws_vpc.this.id
  cidr_block = "10.0.0.0/24"
}

resource "aws_security_group" "this" {
  vpc_id = aws_vpc.this.id
}

resource "aws_iam_role" "this" {
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_instance_profile" "this" {
  role = aws_iam_role.this.name
}

resource "aws_launch_template" "this" {
  image_id               = var.image
  instance_type          = "t3.small"
  update_default_version = true
}

resource "aws_autoscaling_group" "template" {
  name                = "template"
  min_size            = 1
  max_size            = 1
  desired_capacity    = 1
  vpc_zone_identifier = [aws_subnet.this.id]
  launch_template {
    id      = aws_launch_template.this.id
    version = aws_launch_template.this.latest_version
  }
}

resource "aws_autoscaling_lifecycle_hook" "drain" {
  name                   = "drain"
  autoscaling_group_name = aws_autoscaling_group.template.name
  lifecycle_transition   = "autoscaling:EC2_INSTANCE_TERMINATING"
  heartbeat_timeout      = 60
  notification_metadata  = "drain"
}

resource "aws_launch_configuration" "this" {
  name_prefix                 = "node-"
  image_id                    = var.image
  instance_type               = "t3.small"
  user_data                   = "#!/bin/sh"
  iam_instance_profile        = aws_iam_instance_profile.this.name
  security_groups             = [aws_security_group.this.id]
  placement_tenancy           = "default"
  associate_public_ip_address = false
  root_block_device {
    volume_type = "gp3"
    volume_size = 10
  }
  metadata_options {
    http_endpoint = "enabled"
    http_tokens   = "required"
  }
  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_autoscaling_group" "configuration" {
  name                 = "configuration"
  min_size             = 1
  max_size             = 1
  desired_capacity     = 1
  vpc_zone_identifier  = [aws_subnet.this.id]
  launch_configuration = aws_launch_configuration.this.name
  termination_policies = ["Default"]
  initial_lifecycle_hook {
    name                 = "join"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = 30
    default_result       = "CONTINUE"
  }
}
`.trimStart();
