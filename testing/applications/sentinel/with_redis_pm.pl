# Increments `n` for ever with Perl's Redis. Arguments: the ports of the Sentinels.
use strict;
use warnings;
use Redis;
use Time::HiRes 'sleep';

my @sentinels = map {"127.0.0.1:$_"} @ARGV;
my $master;
while (1) {
    eval {
        $master //= Redis->new(sentinels => [@sentinels], service => 'mymaster', read_timeout => 1);
        $master->incr('n');
    } or do {
        warn $@;
        # After a timeout it keeps its connection, and does not ask the next Sentinel.
        undef $master;
        push @sentinels, shift @sentinels;
    };
    sleep 0.05;
}
