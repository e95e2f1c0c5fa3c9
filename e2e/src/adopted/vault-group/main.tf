# Three Vault servers in one Auto Scaling group, with their data on the root volumes. They find each other by their tag.
terraform {
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "5.100.0"
    }
  }
}

provider "aws" {}

variable "service" {}
variable "image" {}
variable "block" {}
variable "public_key" {}
variable "token" {}

data "aws_region" "here" {}

resource "aws_vpc" "this" {
  cidr_block = var.block
}

resource "aws_subnet" "this" {
  for_each          = { a = 11, b = 12, c = 13 }
  vpc_id            = aws_vpc.this.id
  availability_zone = "${data.aws_region.here.name}${each.key}"
  cidr_block        = cidrsubnet(var.block, 8, each.value)
}

resource "aws_security_group" "this" {
  name   = var.service
  vpc_id = aws_vpc.this.id

  ingress {
    from_port   = 0
    to_port     = 0
    protocol    = "-1"
    cidr_blocks = [var.block]
  }
  egress {
    from_port   = 0
    to_port     = 0
    protocol    = "-1"
    cidr_blocks = ["0.0.0.0/0"]
  }
}

resource "aws_key_pair" "team" {
  key_name   = "team"
  public_key = var.public_key
}

resource "aws_kms_key" "seal" {}

resource "aws_iam_role" "node" {
  name = "vault"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "node" {
  role = aws_iam_role.node.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = ["kms:Encrypt", "kms:Decrypt", "kms:DescribeKey"], Resource = aws_kms_key.seal.arn },
      { Effect = "Allow", Action = "ec2:DescribeInstances", Resource = "*" },
    ]
  })
}

resource "aws_iam_instance_profile" "node" {
  name = "vault"
  role = aws_iam_role.node.name
}

resource "aws_launch_template" "server" {
  name                   = "vault"
  image_id               = var.image
  instance_type          = "t3.small"
  key_name               = aws_key_pair.team.key_name
  vpc_security_group_ids = [aws_security_group.this.id]
  user_data              = base64encode(templatefile("user-data.sh", { seal_key = aws_kms_key.seal.key_id }))

  iam_instance_profile {
    name = aws_iam_instance_profile.node.name
  }
}

resource "aws_autoscaling_group" "servers" {
  name                = "vault"
  min_size            = 3
  max_size            = 3
  desired_capacity    = 3
  vpc_zone_identifier = [for subnet in aws_subnet.this : subnet.id]

  launch_template {
    id      = aws_launch_template.server.id
    version = aws_launch_template.server.latest_version
  }
  tag {
    key                 = "Role"
    value               = "vault"
    propagate_at_launch = true
  }
}

output "group" {
  value = {
    sizes     = [aws_autoscaling_group.servers.min_size, aws_autoscaling_group.servers.desired_capacity, aws_autoscaling_group.servers.max_size]
    suspended = coalesce(aws_autoscaling_group.servers.suspended_processes, [])
  }
}
