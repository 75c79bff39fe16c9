# Turns machines with cloud-init, such as those with Debian 13 or Ubuntu 24.04, into a cluster under systemd. The module
# works with every cloud, because it leaves the resource for a machine to its caller.

terraform {
  required_version = ">= 1.7"
}

variable "addresses" {
  description = "The fixed private IPv4 addresses of the machines, at least as many as there are members."
  type        = list(string)

  validation {
    condition     = alltrue([for address in var.addresses : can(cidrnetmask("${address}/32"))])
    error_message = "Each address must be an IPv4 address such as 10.0.0.1."
  }
}

variable "archive" {
  description = "Where the machines download raft-kv-VERSION.tar.gz, and the SHA-256 of that file."
  type        = object({ url = string, sha256 = string })
}

locals {
  machines = { for index, address in var.addresses : "${var.name}-${index}" => address if index < var.members }

  tls_flags = {
    cert-file             = "/etc/raft-kv/server.crt"
    key-file              = "/etc/raft-kv/server.key"
    trusted-ca-file       = "/etc/raft-kv/client-ca.crt"
    client-cert-auth      = "true"
    peer-cert-file        = "/etc/raft-kv/peer.crt"
    peer-key-file         = "/etc/raft-kv/peer.key"
    peer-trusted-ca-file  = "/etc/raft-kv/peer-ca.crt"
    peer-client-cert-auth = "true"
  }

  tls_files = local.has_tls ? merge(
    { "client-ca.crt" = var.tls.client_ca, "peer-ca.crt" = var.tls.peer_ca },
    [for kind in ["server", "peer", "backup"] : { "${kind}.crt" = var.tls[kind].cert, "${kind}.key" = var.tls[kind].key }]...
  ) : {}

  files = { for name, address in local.machines : name => merge(local.tls_files, {
    "server.yaml" = yamlencode(merge(
      {
        name                      = name
        data-dir                  = "/var/lib/raft-kv/data"
        listen-client-urls        = "${local.scheme}://${address}:2379"
        listen-peer-urls          = "${local.scheme}://${address}:2380"
        initial-cluster           = join(",", [for other, its in local.machines : "${other}=${local.scheme}://${its}:2380"])
        initial-cluster-token     = var.name
        initial-cluster-state     = "auto"
        rebuild-from-peers        = "auto"
        auto-compaction-retention = "8"
      },
      local.has_tls ? local.tls_flags : {},
      var.flags,
    ))
    "backup.env" = join("", [for line in concat(
      ["RAFTKV_ENDPOINTS=${local.scheme}://${address}:2379"],
      local.has_tls ? [
        "RAFTKV_CACERT=/etc/raft-kv/client-ca.crt", "RAFTKV_CERT=/etc/raft-kv/backup.crt", "RAFTKV_KEY=/etc/raft-kv/backup.key"
      ] : [],
    ) : "${line}\n"])
  }) }

  user_data = { for name, files in local.files : name => "#cloud-config\n${yamlencode({
    package_update = true
    packages       = ["openjdk-25-jre-headless", "curl"]
    write_files = concat(
      [for file, content in files : { path = "/etc/raft-kv/${file}", permissions = "0600", content = content }],
      [
        {
          path        = "/etc/systemd/system/raft-kv.service.d/heap.conf"
          permissions = "0644"
          content     = "[Service]\nEnvironment=RAFTKV_JAVA_OPTS=-Xmx${var.heap}\n"
        },
        { path = "/root/install-raft-kv", permissions = "0700", content = file("${path.module}/install") },
      ],
    )
    runcmd = [["/root/install-raft-kv", var.archive.url, var.archive.sha256]]
  })}" }

  compressed = { for name, text in local.user_data : name => base64gzip(text) }

  # Sizes are no secret.
  bytes            = nonsensitive(sensitive(max(0, [for text in values(local.user_data) : length(text)]...)))
  compressed_bytes = nonsensitive(sensitive(max(0, [for text in values(local.compressed) : length(text) / 4 * 3]...)))
}

# A warning, because other clouds accept more.
check "user_data_fits_ec2" {
  assert {
    condition = local.bytes <= 16384
    error_message = format(
      "user_data has %d bytes, and EC2 accepts 16,384. %s", local.bytes, local.compressed_bytes <= 16384
      ? "There, use the output user_data_base64, which has ${local.compressed_bytes}."
      : "Compressed it still has ${local.compressed_bytes}; there, use smaller keys, such as ECDSA P-256."
    )
  }
}

output "user_data_base64" {
  description = "user_data, compressed with gzip and encoded, for the argument of that name of aws_instance."
  sensitive   = true
  value       = local.compressed
}

output "user_data" {
  description = "The configuration for cloud-init, by the name of the member. It contains the private keys."
  sensitive   = true
  value       = local.user_data

  # With fewer, a machine that loses its disk could form a second cluster beside members that were added later.
  precondition {
    condition     = var.members >= 3 && length(distinct(values(local.machines))) == var.members
    error_message = "There must be at least three members, and a different address for each."
  }
}

output "addresses" {
  description = "The address of each machine, by the name of the member."
  value       = local.machines
}

output "endpoints" {
  description = "Where clients connect."
  value       = [for address in values(local.machines) : "${local.scheme}://${address}:2379"]
}
