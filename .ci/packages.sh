# shellcheck shell=bash
# To be sourced in the root of the project.

unpacked=$PWD/target/packages
export PATH=$PATH:$unpacked/usr/bin

as_root() {
    if [[ $(id -u) -eq 0 ]]; then "$@"; else sudo -n "$@"; fi
}

# Installs Debian packages. etcd-server is only unpacked: its installation would start a service on port 2379, which our
# servers use, now and at each boot.
install_packages() {
    command -v apt-get >/dev/null && as_root apt-get update -qq || return
    local package others=()
    for package; do
        if [[ $package == etcd-server ]]; then
            rm -rf "$unpacked" && mkdir -p "$unpacked" &&
                (cd "$unpacked" && apt-get download -qq "$package" && dpkg --extract ./*.deb .) || return
        else
            others+=("$package")
        fi
    done
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-upgrade "${others[@]}"
}
