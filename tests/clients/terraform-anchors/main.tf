# A trust anchor, and a role with its profile. The endpoint comes in AWS_ENDPOINT_URL.
terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}
variable "name" { type = string }
variable "enabled" { type = bool }

provider "aws" {
  skip_metadata_api_check = true
}

resource "aws_rolesanywhere_trust_anchor" "workloads" {
  name    = "workloads-${var.enabled}"
  enabled = var.enabled
  source {
    source_type = "CERTIFICATE_BUNDLE"
    source_data { x509_certificate_data = file("ca.pem") }
  }
  tags = { enabled = var.enabled }
}

resource "aws_iam_role" "app" {
  name = var.name
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = "rolesanywhere.amazonaws.com" }
      Action    = ["sts:AssumeRole", "sts:TagSession", "sts:SetSourceIdentity"]
      Condition = { ArnEquals = { "aws:SourceArn" = aws_rolesanywhere_trust_anchor.workloads.arn } }
    }]
  })
}

resource "aws_rolesanywhere_profile" "app" {
  name                = "app-${var.enabled}"
  enabled             = var.enabled
  role_arns           = [aws_iam_role.app.arn]
  duration_seconds    = var.enabled ? 900 : 1800
  managed_policy_arns = var.enabled ? ["arn:aws:iam::aws:policy/ReadOnlyAccess"] : []
  session_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = var.enabled ? "kms:*" : "ssm:*", Resource = "*" }]
  })
  tags = { enabled = var.enabled }
}

output "members" {
  value = {
    trustAnchorArn = aws_rolesanywhere_trust_anchor.workloads.arn
    profileArn     = aws_rolesanywhere_profile.app.arn
    roleArn        = aws_iam_role.app.arn
  }
}
