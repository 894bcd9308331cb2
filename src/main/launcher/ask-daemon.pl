# Runs a command inside the running daemon, prints its output and exits with its exit code. Returns
# if the caller has to run the command instead. $file is the launcher's resolved path; @ARGV is the
# original command line.
#
# No modules are used, because loading them takes longer than the daemon's reply.
our $file;
my ($called, @arguments) = @ARGV;
my ($name) = $file =~ m{([^/]*)$};
my $who = $name eq 'ha' ? $name : $called;

# Commands that the daemon would leave to the caller must not wait for a stalled one.
my $first = $arguments[0] // '';
return if grep { $_ eq '--help' } @arguments;
return if $name eq 'cl_status' && $first !~ /^\w/;
return if $name eq 'ha' && $first ne 'status';

# Java writes in the character set of the caller's locale.
my ($locale) = grep { length } map { $_ // '' } @ENV{qw(LC_ALL LC_CTYPE LANG)}, 'C';
my $unicode = $locale =~ /utf-?8/i;
return unless $unicode || $locale =~ /^(C|POSIX)$/;

my $date = substr localtime, 4, 15;
$date =~ s/  / 0/;
my $coloured = -t STDOUT && !length($ENV{NO_COLOR} // '') ? 'coloured' : 'plain';
my $dated = -t STDERR ? 'bare' : 'dated';
my $call = join "\t", 'call', $name, $called, $date, $coloured, $dated, @arguments;
# The daemon reads lines of 1024 bytes at most.
return if length $call > 1000 || $call =~ /[^ -~\t]/ || grep /\t/, @ARGV;

local $SIG{ALRM} = sub {
    if ($name eq 'ha' && grep { $_ eq '--nagios' } @arguments) {
        print "HEARTBEAT CRITICAL - the daemon did not respond within 5 s\n";
        exit 2;
    }
    print STDERR "$who: the daemon did not respond within 5 s\n" if $name ne 'cl_status';
    exit 12;
};
local $SIG{PIPE} = 'IGNORE';
alarm 5;
my $folder = length($ENV{HA_RUN_DIR} // '') ? $ENV{HA_RUN_DIR} : '/run/heartbeat';
my $daemon;
# AF_UNIX and SOCK_STREAM are both 1.
my $runs = socket($daemon, 1, 1, 0) && connect($daemon, pack 'S a*', 1, "$folder/control");
my $answer = '';
if ($runs) {
    syswrite $daemon, "$call\n";
    local $/ = "\n\n";
    $answer = <$daemon> // '';
}
alarm 0;
return if !$runs || $answer =~ /^(refused|error): /;

if ($answer !~ /^ok\n(\d+)\n(.*)\n\z/s) {
    # The daemon has just exited. A query is safe to repeat; a command that changes state is not.
    return if $name eq 'cl_status' || $name eq 'ha';
    print STDERR "$who: the daemon closed the connection without a response\n";
    exit 1;
}
my ($code, $lines) = ($1, $2);
$lines =~ s/[\xc0-\xff][\x80-\xbf]*/?/g unless $unicode;
# Preserve the line order for a caller that merges both streams.
$| = $lines =~ /^2/m;
print { $1 == 1 ? *STDOUT : *STDERR } "$2\n" while $lines =~ /^([12])(.*)$/mg;
close STDOUT; # Perl would warn about a closed pipe.
exit $code;
