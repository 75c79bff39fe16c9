# shellcheck shell=sh
# The part of LoopDisks that runs as root. Arguments: the directory of a run, and the owner of its disks as UID:GID.
# It reads lines "REQUEST NAME...", prints "done" after each, and exits at the first error.
# Its input ends when the tester does, for whatever reason. It then unmounts everything, which also frees the loop devices.
#
# The image of the disk NAME is on a second file system, NAME.backing. While that one is frozen, a server can still write to the
# page cache, but no fsync returns.
set -eu
trap '' INT HUP TERM PIPE
PATH=$PATH:/usr/sbin:/sbin
run=$1 owner=$2

attach_backing() {
  mount -t ext4 -o loop,nobarrier,noinit_itable,noatime,nosuid,nodev "$disk.ext4" "$disk.backing"
}

# Without the first two options, ext4 would soon save what a server has not fsynced.
attach() {
  mount -t ext4 -o commit=3600,noauto_da_alloc,loop,noinit_itable,nosuid,nodev "$disk.backing/image" "$disk"
}

create() {
  truncate -s 17G "$disk.ext4"
  mkfs.ext4 -q -m 0 -N 16 -O sparse_super2,^resize_inode,^has_journal -E lazy_itable_init,nodiscard "$disk.ext4"
  mkdir "$disk.backing"
  attach_backing
  truncate -s 16G "$disk.backing/image"
  mkfs.ext4 -q -m 0 -i 65536 -J size=64 -O sparse_super2,^resize_inode -E lazy_itable_init,lazy_journal_init,nodiscard "$disk.backing/image"
  attach
  rmdir "$disk/lost+found"
  chown "$owner" "$disk"
  sync -f "$disk"
}

# ioctl OPERATION SUFFIX NAME...: acts on all file systems at the same moment, or a majority could still make a write durable.
# It would work on any ext4, so it refuses a directory that is no mount point of the run.
ioctl() {
  perl -e '
    my ($run, $operation, $suffix, @names) = @ARGV;
    # FIFREEZE, FITHAW and EXT4_IOC_SHUTDOWN
    my %codes = (freeze => 0xc0045877, thaw => 0xc0045878, shutdown => 0x8004587d);
    pipe(my $wait, my $go) or die "pipe: $!\n";
    for my $path (map { "$run/$_$suffix" } @names) {
      next if fork // die "fork: $!\n";
      close $go;
      open(my $disk, "<", $path) or die "$path: $!\n";
      my $device = (stat $disk)[0];
      $device == (lstat $path)[0] && $device != (stat $run)[0] or die "$path is not a disk of the tester\n";
      <$wait>;
      ioctl($disk, $codes{$operation}, my $no_log_flush = pack("L", 2)) or die "cannot $operation $path: $!\n";
      exit;
    }
    close $go;
    my $failed = 0;
    $failed ||= $? while wait > 0;
    exit !!$failed;
  ' "$run" "$@"
}

# The writes that were held back fail, so the backing file system stays as it was when it froze.
cut_power() {
  ioctl shutdown .backing "$@"
  ioctl thaw .backing "$@"
  ioctl shutdown "" "$@"
}

remount() {
  umount --lazy "$disk" "$disk.backing"
  # An open file or another mount namespace can keep the stopped file system alive. It must not share blocks with the new one.
  if [ -n "$(losetup --associated "$disk.ext4")" ]; then
    cp --sparse=always "$disk.ext4" "$disk.new"
    mv "$disk.new" "$disk.ext4"
  fi
  attach_backing
  attach
}

# A process that waits for a frozen disk could never be killed.
clean_up() {
  for backing in "$run"/*.backing; do
    ioctl thaw "" "${backing##*/}" 2>/dev/null || true
  done
  umount --lazy "$run"
}

# Later mounts reach the namespaces of the servers only through a shared parent.
mount --bind "$run" "$run"
trap clean_up EXIT
mount --make-private "$run"
mount --make-shared "$run"
echo "done"

while read -r request names; do
  disk=$run/$names
  # shellcheck disable=SC2086 # the names have no spaces
  case $request in
    create) create ;;
    freeze | thaw) ioctl "$request" .backing $names ;;
    cut) cut_power $names ;;
    remount) remount ;;
  esac </dev/null
  echo "done"
done
