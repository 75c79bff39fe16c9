# shellcheck shell=bash
# To be sourced in the root of the project.

unpacked=$PWD/target/packages
export PATH=$PATH:$unpacked/usr/bin

as_root() {
    if [[ $(id -u) -eq 0 ]]; then "$@"; else sudo -n "$@"; fi
}

# Runs a command as root with this user's programs and the JDK in `jdk`, and gives the files that it leaves to this user.
# sudo-rs has no -E, so the variables are named.
with_root() { # [NAME=VALUE...] COMMAND...
    local status=0
    as_root env "PATH=$PATH" "JAVA_HOME=${jdk:?}" "LC_ALL=${LC_ALL:-}" "$@" || status=$?
    [[ $(id -u) -eq 0 ]] || as_root chown -R --from=0 "$(id -u):$(id -g)" . "$HOME/.m2/repository"
    return "$status"
}

# Installs Debian packages. etcd-server and Prometheus are only unpacked: their installation would start a service now and at each
# boot, and etcd's would take port 2379, which our servers use.
install_packages() {
    command -v apt-get >/dev/null && as_root apt-get update -qq || return
    local package others=()
    for package; do
        if [[ $package == @(etcd-server|prometheus|promtool) ]]; then
            mkdir -p "$unpacked" && (cd "$unpacked" && rm -f ./*.deb && apt-get download -qq "$package" && dpkg --extract ./*.deb .) || return
        else
            others+=("$package")
        fi
    done
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-upgrade "${others[@]}"
}

# Installs the packages whose programs are missing.
need() { # PROGRAM:PACKAGE...
    local pair missing=()
    for pair; do
        PATH=$PATH:/usr/sbin command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}")
    done
    if ((${#missing[@]})) && ! install_packages "${missing[@]}"; then
        echo "missing, and could not be installed: ${missing[*]}. Outside CI, tests that need them are skipped." >&2
        [[ ${CI:-} != true ]] || exit 1
    fi
}

# Other distributions lack the keys with which a Debian system is downloaded.
debian_keys=/usr/share/keyrings/debian-archive-keyring.gpg
need_debian_keys() {
    [[ -e $debian_keys ]] || install_packages debian-archive-keyring
}

need_test_programs() {
    local programs=(
        etcdctl:etcd-client etcd:etcd-server
        npm:nodejs npm:npm                            # etcd's client for Node; Debian's npm conflicts with Node from elsewhere
        faketime:faketime ip:iproute2 nft:nftables    # clocks and links
        mkfs.ext4:e2fsprogs perl:perl-base            # disks that lose power; Perl makes their system calls as root
        busybox:busybox                               # the launchers run under it, too
        strace:strace                                 # crashes at an fsync
        gcc:gcc gcc:libc6-dev                         # virtual time for real servers
    )
    need "${programs[@]}"
}
