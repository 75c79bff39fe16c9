# shellcheck shell=sh
# The part of LoopDisks that runs as root. Arguments: the directory of a run, and the owner of its disks as UID:GID.
# It reads lines "create NAME" and "cut NAME", prints "done" after each, and exits at the first error.
# Its input ends when the tester does, for whatever reason. It then unmounts everything, which also frees the loop devices.
set -eu
trap '' INT HUP TERM PIPE
PATH=$PATH:/usr/sbin:/sbin
run=$1 owner=$2

# Without the first two options, ext4 would soon save what a server has not fsynced.
attach() {
  mount -t ext4 -o commit=3600,noauto_da_alloc,loop,noinit_itable,nosuid,nodev "$image" "$disk"
}

create() {
  truncate -s 16G "$image"
  mkfs.ext4 -q -m 0 -i 65536 -J size=64 -O sparse_super2,^resize_inode -E lazy_itable_init,lazy_journal_init,nodiscard "$image"
  attach
  rmdir "$disk/lost+found"
  chown "$owner" "$disk"
  sync -f "$disk"
}

# EXT4_IOC_SHUTDOWN with NOLOGFLUSH. It would stop any ext4, so the open directory must be on the loop device of this image.
shut_down() {
  perl -e '
    my ($path, $device) = @ARGV;
    open(my $disk, "<", $path) or die "$path: $!\n";
    -b $device && (stat $device)[6] == (stat $disk)[0] or die "$path is not a disk of the tester\n";
    ioctl($disk, 0x8004587d, my $flags = pack("L", 2)) or die "cannot shut down $path: $!\n";
  ' "$disk" "$(device)"
}

device() {
  losetup --noheadings --output NAME --associated "$image"
}

cut_power() {
  shut_down
  umount --lazy "$disk"
  # An open file or another mount namespace can keep the stopped file system alive. It must not share blocks with the new one.
  if [ -n "$(device)" ]; then
    cp --sparse=always "$image" "$image.new"
    mv "$image.new" "$image"
  fi
  attach
}

# Later mounts reach the namespaces of the servers only through a shared parent.
mount --bind "$run" "$run"
trap 'umount --lazy "$run"' EXIT
mount --make-private "$run"
mount --make-shared "$run"
echo "done"

while read -r request name; do
  disk=$run/$name image=$run/$name.ext4
  case $request in
    create) create ;;
    cut) cut_power ;;
  esac </dev/null
  echo "done"
done
