# Sourced by 'run checks'. Except for the first check, it uses the files in the archive.

chart="$work/archive/helm/raft-kv"

"$distribution/kubernetes/render" | diff "$distribution/kubernetes/raft-kv.yaml" - ||
  fail "raft-kv.yaml is outdated: run kubernetes/render >kubernetes/raft-kv.yaml in kv-server/distribution"
for directory in helm terraform; do
  diff -r "$distribution/$directory" "archive/$directory" || fail "the archive is outdated, or archive.xml lacks a file"
done
cmp archive/terraform/{kubernetes,machines}/common.tf || fail "the two modules must have the same common.tf"

# The chart. Its pods meet the restricted security standard, or the API server would warn.

dry_run() {
  kubectl apply --dry-run=server --warnings-as-errors --namespace=raft-kv --filename=- >/dev/null
}
dry_run <archive/kubernetes/raft-kv.yaml
for values in replicas=0 replicas=1,backup.claimName=b,backup.restore=a.db,backup.userSecret=u \
  replicas=5,tls.serverSecret=s,tls.peerSecret=p,tls.backupSecret=b,backup.claimName=b,monitoring.dashboard=true \
  'networkPolicy=false,storage.className=fast,image.pullSecrets={a},nodeSelector.a=b,tolerations[0].operator=Exists,podAnnotations.a=b'; do
  helm lint --strict --quiet "$chart" --set "$values"
  helm template kv "$chart" --namespace=raft-kv --set "createCluster=true,$values" | dry_run
done
# The API server does not know the kinds of cert-manager and of the Prometheus Operator.
helm lint --strict --quiet "$chart" --set tls.certManager=true,backup.claimName=b,monitoring.prometheusOperator=true,monitoring.labels.a=b
rendered="$(helm template kv "$chart" --set monitoring.prometheusOperator=true --set-json flags.quota-backend-bytes=8589934592)"
[[ "$rendered" == *'--quota-backend-bytes=8589934592"'* ]] || fail "a large number in flags is not printed as it is"
[[ "$rendered" == *'job="raft-kv/kv"'* && "$rendered" != *'job=~'* ]] || fail "the rules are not limited to their release"
[[ "$(helm template kv "$chart" --set 'flags.audit-log-keys={/a/,/b/}')" == *'--audit-log-keys=/a/,/b/"'* ]] ||
  fail "a list in flags is not joined with commas"
rendered="$(helm template kv "$chart" --set 'heap=2g,flags.keyspace-urls={a=http://0.0.0.0:2479,b=http://0.0.0.0:2579}')"
[[ "$rendered" == *'memory: 4352Mi'* ]] || fail "the request for memory does not follow the heap"
[[ "$(grep -c 'port: 2579' <<<"$rendered")" == 3 ]] || fail "a keyspace's port is not in both services and the network policy"
sed -n '/livenessProbe:/,/readinessProbe:/p' <<<"$rendered" | grep -q 'terminationGracePeriodSeconds: 30$' ||
  fail "a frozen server is killed only after the long grace period of its pod"
[[ "$rendered" != *'name: kv-init-'* ]] || fail "helm template would create a cluster at each change of values"
[[ "$(helm install kv "$chart" --namespace=new --dry-run=server)" == *'name: kv-init-'* ]] || fail "helm install creates no cluster"
for wrong in replica=5 flags.a.b=c heap=1Gi tls.secret=a backup.restore=a.db tls.serverSecret=s,backup.claimName=b; do
  ! helm template kv "$chart" --set $wrong >/dev/null 2>&1 || fail "the chart accepts $wrong"
done
echo "kubernetes: the chart and the manifests pass"

# The modules, as a user would call them. The providers from conda-forge have the names of Terraform's registry.

mkdir -p providers caller
cp -rL "$TOOLS/plugins/registry.terraform.io" providers/registry.opentofu.org
printf 'provider_installation {\n  filesystem_mirror {\n    path = "%s"\n  }\n}\n' "$work/providers" >tofurc
export TF_CLI_CONFIG_FILE="$work/tofurc"
packed=("$root"/target/raft-kv-*[!e].tar.gz)
cat >caller/main.tf <<END
provider "helm" {
  kubernetes = { config_path = "$KUBECONFIG" }
}
provider "kubernetes" {
  config_path = "$KUBECONFIG"
}
locals {
  tls = merge(
    { client_ca = file("../client-ca.crt"), peer_ca = file("../peer-ca.crt") },
    { for kind in ["server", "peer", "backup"] : kind => { cert = file("../tls/\${kind}/tls.crt"), key = file("../tls/\${kind}/tls.key") } }
  )
}
module "kubernetes" {
  source    = "../archive/terraform/kubernetes"
  for_each  = toset(["kv", "plain"])
  name      = each.key
  members   = 0 # No kubelet runs here.
  flags     = { quota-backend-bytes = 8589934592 }
  tls       = each.key == "kv" ? local.tls : null
  namespace = "shop"
  image     = "raft-kv"
}
module "machines" {
  source    = "../archive/terraform/machines"
  for_each  = toset(["kv", "plain"])
  name      = each.key
  flags     = { quota-backend-bytes = 8589934592 }
  tls       = each.key == "kv" ? local.tls : null
  addresses = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
  archive   = { url = "file://${packed[0]}", sha256 = filesha256("${packed[0]}") }
}
output "machines" {
  value     = [for text in values(module.machines["kv"].user_data) : yamldecode(text)]
  sensitive = true
}
END
tofu fmt -check -recursive archive/terraform
for command in init validate "apply -auto-approve" "plan -detailed-exitcode"; do
  tofu -chdir=caller $command -no-color >tofu.log 2>&1 || fail "tofu $command: $(tail -n 30 tofu.log)"
done
[[ "$(kubectl get statefulset kv --output=yaml)" == *'secretName: kv-peer-tls'* ]] || fail "the module did not pass on its secrets"

# Three machines: each does what cloud-init would, in its own view of this machine's files, but without packages and systemd.

tofu -chdir=caller output -json machines >machines.json
mkdir without-systemd
printf '#!/bin/sh\necho systemctl "$@"\n' >without-systemd/systemctl
chmod +x without-systemd/systemctl
machine() { # N
  local directory changes="$work/machine$1"
  mkdir "$changes"
  mount -t tmpfs tmpfs "$changes"
  for directory in etc opt root var; do
    mkdir "$changes/$directory"{,.work}
    mount -t overlay overlay -o "lowerdir=/$directory,upperdir=$changes/$directory,workdir=$changes/$directory.work" "/$directory"
  done
  PATH="$work/without-systemd:$PATH" python3 - "$1" <<'END'
import json, pathlib, subprocess, sys
config = json.load(open("machines.json"))[int(sys.argv[1])]
for file in config["write_files"]:
    path = pathlib.Path(file["path"])
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(file["content"])
    path.chmod(int(file["permissions"], 8))
for command in config["runcmd"]:
    subprocess.run(command, check=True)
END
  test -x /opt/raft-kv/kv-server/bin/kv-server -a -e /etc/systemd/system/raft-kv.service
  archive/kv-server/bin/kv-server --config-file=/etc/raft-kv/server.yaml &
  until env $(</etc/raft-kv/backup.env) archive/kv-client/bin/kvctl --command-timeout=1m put "machine$1" up; do sleep 1; done
  env $(</etc/raft-kv/backup.env) archive/kv-client/bin/kvctl --command-timeout=5m snapshot save "machine$1.db"
  wait
}
export -f machine
for n in 0 1 2; do
  work="$work" unshare --mount bash -euo pipefail -c "machine $n" >"machine$n.log" 2>&1 &
done
await "a write and a backup on each machine" ls machine{0,1,2}.db
echo "kubernetes: the modules pass"
