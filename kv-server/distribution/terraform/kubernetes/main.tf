# Installs the Helm chart.

terraform {
  required_version = ">= 1.7"
  required_providers {
    helm       = { source = "hashicorp/helm", version = ">= 3.0" }
    kubernetes = { source = "hashicorp/kubernetes", version = ">= 2.20" }
  }
}

variable "namespace" {
  description = "An existing namespace."
  type        = string
}

variable "image" {
  description = "The repository of the image in your registry, without a tag."
  type        = string
}

variable "values" {
  description = "Further values of the chart, such as { backup = { claimName = \"backups\" } }."
  type        = any
  default     = {}
}

resource "kubernetes_secret_v1" "tls" {
  for_each = toset(local.has_tls ? ["server", "peer", "backup"] : [])

  metadata {
    name      = "${var.name}-${each.key}-tls"
    namespace = var.namespace
  }
  type = "kubernetes.io/tls"
  data = {
    "tls.crt" = var.tls[each.key].cert
    "tls.key" = var.tls[each.key].key
    "ca.crt"  = each.key == "peer" ? var.tls.peer_ca : var.tls.client_ca
  }
}

resource "helm_release" "cluster" {
  name      = var.name
  namespace = var.namespace
  chart     = "${path.module}/../../helm/raft-kv"
  timeout   = 1800
  values = [
    yamlencode(var.values),
    yamlencode({
      replicas = var.members
      heap     = var.heap
      flags    = var.flags
      image    = { repository = var.image }
      tls      = { for kind, secret in kubernetes_secret_v1.tls : "${kind}Secret" => secret.metadata[0].name }
    }),
  ]
}

output "endpoints" {
  description = "Where clients connect."
  value       = ["${local.scheme}://${helm_release.cluster.name}.${var.namespace}.svc.${try(var.values.clusterDomain, "cluster.local")}:2379"]
}
