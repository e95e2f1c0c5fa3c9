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

# One node for each entry, named SERVICE-a, SERVICE-b and so on. A service's folder may set this in nodes.auto.tfvars.
variable "roles" {
  type    = list(string)
  default = ["server", "server", "server"]
}

locals {
  ports = {
    cassandra        = [22, 7000, 9042]
    consul           = [22, 8300, 8301, 8500]
    etcd             = [22, 2379, 2380]
    kafka            = [22, 9092, 9093]
    mongodb          = [22, 27017]
    mongodb-xfs      = [22, 27017]
    nomad            = [22, 4646, 4647, 4648]
    opensearch       = [22, 9200, 9300]
    patroni          = [22, 2379, 2380, 5432, 8008]
    patroni-packages = [22, 2379, 2380, 5432, 8008]
    valkey           = [22, 6379, 26379]
    vault            = [22, 8200, 8201]
    zookeeper        = [22, 2181, 2888, 3888, 8080]
  }
  nodes = {
    for index, role in var.roles : "${var.service}-${substr("abcdefghijklmnopqrstuvwxyz", index, 1)}" => {
      zone   = element(["a", "b", "c"], index)
      host   = 11 + index
      number = 1 + index
      role   = role
    }
  }
  address = { for name, node in local.nodes : name => cidrhost(aws_subnet.this[name].cidr_block, node.host) }
}

data "aws_region" "here" {}

resource "aws_vpc" "this" {
  cidr_block = var.block
}

resource "aws_subnet" "this" {
  for_each          = local.nodes
  vpc_id            = aws_vpc.this.id
  availability_zone = "${data.aws_region.here.name}${each.value.zone}"
  cidr_block        = cidrsubnet(var.block, 8, each.value.host)
}

resource "aws_security_group" "this" {
  name   = var.service
  vpc_id = aws_vpc.this.id

  dynamic "ingress" {
    for_each = local.ports[var.service]
    content {
      from_port   = ingress.value
      to_port     = ingress.value
      protocol    = "tcp"
      cidr_blocks = [var.block]
    }
  }
  ingress {
    from_port   = 8301
    to_port     = 8301
    protocol    = "udp"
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

resource "aws_ebs_volume" "data" {
  for_each          = local.nodes
  availability_zone = "${data.aws_region.here.name}${each.value.zone}"
  size              = 1
  type              = "gp3"
  tags              = { Name = "${each.key}-data" }
}

resource "aws_instance" "node" {
  for_each               = local.nodes
  ami                    = var.image
  instance_type          = "t3.small"
  subnet_id              = aws_subnet.this[each.key].id
  private_ip             = local.address[each.key]
  vpc_security_group_ids = [aws_security_group.this.id]
  key_name               = aws_key_pair.team.key_name
  tags                   = { Name = each.key, Role = var.service }

  root_block_device {
    volume_size = 8
    encrypted   = true
    tags        = { Name = "${each.key}-root" }
  }
  metadata_options {
    http_tokens = "required"
  }
  user_data = templatefile("user-data.sh", {
    name      = each.key
    address   = local.address[each.key]
    addresses = local.address
    number    = each.value.number
    role      = each.value.role
    nodes     = local.nodes
    token     = var.token
  })

  lifecycle {
    ignore_changes = [ami, root_block_device]
  }
}

resource "aws_volume_attachment" "data" {
  for_each    = local.nodes
  device_name = "/dev/sdf"
  volume_id   = aws_ebs_volume.data[each.key].id
  instance_id = aws_instance.node[each.key].id
  # A volume in use is not given up by the machine.
  stop_instance_before_detaching = true
}

output "nodes" {
  value = {
    for name, instance in aws_instance.node : name => {
      instance = instance.id
      address  = instance.private_ip
      zone     = instance.availability_zone
      volume   = aws_ebs_volume.data[name].id
    }
  }
}
