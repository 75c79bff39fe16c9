# These variables are the same in the modules kubernetes and machines.

variable "name" {
  description = "The name of the cluster. Its members are NAME-0, NAME-1, and so on."
  type        = string
  default     = "raft-kv"

  validation {
    condition     = can(regex("^[a-z]([a-z0-9-]{0,43}[a-z0-9])?$", var.name))
    error_message = "The name must be at most 45 lower-case letters, digits and dashes, and begin with a letter."
  }
}

variable "members" {
  description = "The number of members. Three survive the loss of one, five the loss of two."
  type        = number
  default     = 3
}

variable "heap" {
  description = "The maximum size of each server's Java heap."
  type        = string
  default     = "512m"

  validation {
    condition     = can(regex("^[0-9]+[mMgG]$", var.heap))
    error_message = "The heap must be a size such as 512m or 2g."
  }
}

variable "flags" {
  description = "Further flags of the server, without leading dashes."
  type        = map(string)
  default     = {}
}

variable "tls" {
  description = <<-END
    Certificates and keys in PEM. All members share the certificates for clients (server) and for each other (peer), so
    these must be valid for all of them. Backups use the client certificate backup. There is no default, because null turns
    TLS off, and every machine that can reach the members can then read all data.
  END
  type = object({
    client_ca = string
    peer_ca   = string
    server    = object({ cert = string, key = string })
    peer      = object({ cert = string, key = string })
    backup    = object({ cert = string, key = string })
  })
  sensitive = true
}

locals {
  has_tls = nonsensitive(var.tls != null)
  scheme  = local.has_tls ? "https" : "http"
}
