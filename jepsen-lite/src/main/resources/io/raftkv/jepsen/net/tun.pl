# Copies IPv4 packets between the TUN device that the argument names and standard input and output, for PacketRelay.
# Each packet follows its length in two bytes. An empty packet says that the device is open. Only this script runs as root.
use strict;

my ($TUNSETIFF, $IFF_TUN, $IFF_NO_PI) = (0x400454ca, 0x0001, 0x1000);
open(my $tun, "+<:raw", "/dev/net/tun") or die "/dev/net/tun: $!\n";
ioctl($tun, $TUNSETIFF, my $request = pack("Z16 s x22", $ARGV[0], $IFF_TUN | $IFF_NO_PI)) or die "cannot create a TUN device: $!\n";
binmode STDIN;
binmode STDOUT;
$| = 1;
print pack("n", 0);

if (fork // die "fork: $!\n") {
    while (read(STDIN, my $length, 2) == 2) {
        read(STDIN, my $packet, unpack("n", $length));
        syswrite($tun, $packet);
    }
} else {
    while (sysread($tun, my $packet, 65535)) {
        print pack("n/a*", $packet) if ord($packet) >> 4 == 4;
    }
}
