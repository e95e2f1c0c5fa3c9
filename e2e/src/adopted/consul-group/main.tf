# Three Consul servers in one Auto Scaling group, with their data on the root volumes.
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

resource "aws_launch_template" "server" {
  name                   = "consul"
  image_id               = var.image
  instance_type          = "t3.small"
  key_name               = aws_key_pair.team.key_name
  vpc_security_group_ids = [aws_security_group.this.id]

  block_device_mappings {
    device_name = "/dev/xvda"
    ebs {
      volume_size = 10
    }
  }
  # Cloud auto-join would call AWS. The local cloud assigns the lowest free address of a subnet.
  user_data = base64encode(templatefile("user-data.sh", {
    addresses = [for subnet in aws_subnet.this : cidrhost(subnet.cidr_block, 4)]
    token     = var.token
  }))
}

resource "aws_autoscaling_group" "servers" {
  name                      = "consul"
  min_size                  = 3
  max_size                  = 3
  vpc_zone_identifier       = [for subnet in aws_subnet.this : subnet.id]
  health_check_grace_period = 0
  suspended_processes       = ["AZRebalance"]

  launch_template {
    id      = aws_launch_template.server.id
    version = "$Latest"
  }
  tag {
    key                 = "Role"
    value               = "consul"
    propagate_at_launch = true
  }
}

data "aws_ami" "stock" {
  owners      = ["amazon"]
  most_recent = true
  filter {
    name   = "name"
    values = ["debian-11-amd64-*"]
  }
}

# The provider waits for a new parameter to become readable only if it has this data type.
resource "aws_ssm_parameter" "stock" {
  name      = "/images/stock"
  type      = "String"
  data_type = "aws:ec2:image"
  value     = data.aws_ami.stock.id
}

data "aws_instances" "servers" {
  instance_tags = { "aws:autoscaling:groupName" = aws_autoscaling_group.servers.id }
}

# Terraform does not manage the group's instances, and knows neither their zones nor their volumes.
output "nodes" {
  value = {
    for id, address in zipmap(data.aws_instances.servers.ids, data.aws_instances.servers.private_ips) :
    id => { instance = id, address = address, zone = "", volume = "" }
  }
}
