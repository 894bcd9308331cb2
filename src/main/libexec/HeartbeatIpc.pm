# Heartbeat's IPC framing and syslog output for the Perl programs in this directory.
# Only modules of Debian's perl-base may be used.
package HeartbeatIpc;
use strict;
use warnings;
use Exporter 'import';
use Socket;

our @EXPORT_OK = qw(run_path connect_to send_message read_message syslog);

my $MAGIC = 0xabcd;
my $BODY_BYTES_MAX = 256 * 1024;

sub run_path { return ($ENV{HA_RUN_DIR} || '/run/heartbeat') . "/$_[0]" }

# Returns the connected socket, or nothing.
sub connect_to {
    my ($path, $type) = @_;
    socket(my $socket, AF_UNIX, $type // SOCK_STREAM, 0) or return;
    connect($socket, pack_sockaddr_un($path)) or return;
    return $socket;
}

# Sends a message in the classic format. Returns false on failure.
sub send_message {
    my ($socket, @fields) = @_;
    my $body = ">>>\n";
    while (my ($name, $value) = splice @fields, 0, 2) {
        return 0 if $value =~ /[\n\0]/;
        $body .= "$name=$value\n";
    }
    $body .= "<<<\n\0";
    my $frame = pack('LL', length $body, $MAGIC) . $body;
    return (send($socket, $frame, MSG_NOSIGNAL) // 0) == length $frame;
}

# Returns the text fields of the next message as a hash reference, or nothing at the end of the
# stream or on a framing error. Reads are unbuffered, so that select() stays accurate.
sub read_message {
    my ($socket) = @_;
    my ($length, $magic) = unpack 'LL', read_exactly($socket, 8) // return;
    return if $magic != $MAGIC || $length > $BODY_BYTES_MAX;
    my $body = read_exactly($socket, $length) // return;
    my %message;
    for (split_fields($body)) {
        $message{$1} //= $2 if /\A(?:\(0\))?(\w+)=(.*)\z/s;
    }
    return \%message;
}

sub read_exactly {
    my ($socket, $count) = @_;
    my $bytes = '';
    while (length $bytes < $count) {
        sysread($socket, $bytes, $count - length $bytes, length $bytes) or return;
    }
    return $bytes;
}

# The daemon writes the classic or the netstring format, as "msgfmt" in ha.cf selects.
sub split_fields {
    my ($body) = @_;
    return split /\n/, $body unless $body =~ s/\A###\n//;
    my @fields;
    while ($body =~ s/\A(\d{1,6})://) {
        push @fields, substr $body, 0, $1, '';
        $body =~ s/\A,// or return;
    }
    return @fields;
}

# Logs with facility "daemon". Never blocks: the line is dropped if syslog is not reading.
sub syslog {
    my ($level, $text) = @_;
    my $priority = 3 * 8 + { err => 3, warning => 4, info => 6 }->{$level};
    my ($program) = $0 =~ m{([^/]*)\z};
    my $log = connect_to('/dev/log', SOCK_DGRAM) or return;
    send $log, "<$priority>$program\[$$]: " . $text =~ tr/ -~/?/cr, MSG_DONTWAIT;
    return;
}

1;
