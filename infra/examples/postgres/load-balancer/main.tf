# A Network Load Balancer that forwards port 5432 to PostgreSQL's primary.
# This example passes `terraform validate`. It has never been run on AWS.
terraform {
  required_providers {
    aws = { source = "hashicorp/aws", version = "5.100.0" }
  }
}

variable "environment" { type = string }
variable "cluster" { type = string }

variable "subnets" {
  description = "One subnet of the cluster's VPC in each of its zones."
  type        = list(string)
}

data "aws_ssm_parameter" "cluster" {
  for_each = toset(["vpc-id", "addresses", "clients-security-group"])
  name     = "/moult/${var.environment}/${var.cluster}-outputs/${each.key}"
}

locals {
  outputs = { for key, parameter in data.aws_ssm_parameter.cluster : key => parameter.insecure_value }
}

resource "aws_security_group" "primary" {
  name   = "${var.environment}-${var.cluster}-primary"
  vpc_id = local.outputs["vpc-id"]

  ingress {
    description     = "clients of the cluster"
    protocol        = "tcp"
    from_port       = 5432
    to_port         = 5432
    security_groups = [local.outputs["clients-security-group"]]
  }

  dynamic "egress" {
    for_each = [5432, 8008]
    content {
      protocol    = "tcp"
      from_port   = egress.value
      to_port     = egress.value
      cidr_blocks = formatlist("%s/32", split(",", local.outputs["addresses"]))
    }
  }
}

resource "aws_lb" "primary" {
  load_balancer_type = "network"
  internal           = true
  subnets            = var.subnets
  security_groups    = [aws_security_group.primary.id]

  # Only one zone has the primary.
  enable_cross_zone_load_balancing = true
}

resource "aws_lb_target_group" "primary" {
  vpc_id      = local.outputs["vpc-id"]
  target_type = "ip"
  protocol    = "TCP"
  port        = 5432

  # Patroni answers /primary with 200 only on the primary. These are the shortest checks that AWS allows.
  health_check {
    protocol            = "HTTPS"
    port                = 8008
    path                = "/primary"
    matcher             = "200"
    interval            = 5
    timeout             = 2
    healthy_threshold   = 2
    unhealthy_threshold = 2
  }
}

# A node keeps its service address, so upgrades and repairs leave these targets unchanged.
resource "aws_lb_target_group_attachment" "node" {
  for_each         = toset(split(",", local.outputs["addresses"]))
  target_group_arn = aws_lb_target_group.primary.arn
  target_id        = each.key
}

resource "aws_lb_listener" "primary" {
  load_balancer_arn = aws_lb.primary.arn
  protocol          = "TCP"
  port              = 5432

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.primary.arn
  }
}

output "name" {
  description = "Add this name, or a DNS name for it, to network.certificateNames."
  value       = aws_lb.primary.dns_name
}

output "security_group" {
  description = "Add this group to clients, and to monitoring.ports for port 8008."
  value       = aws_security_group.primary.id
}
