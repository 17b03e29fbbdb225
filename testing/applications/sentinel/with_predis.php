<?php
// Increments `n` for ever with Predis. Arguments: the ports of the Sentinels.
require 'Predis/autoload.php';

$sentinels = array_map(
    fn($port) => "tcp://127.0.0.1:$port?read_write_timeout=1", array_slice($argv, 1));
while (true) {
    // Predis forgets each Sentinel that has failed once. As in PHP's usual life, each request has
    // a client of its own.
    $master = new Predis\Client($sentinels, [
        'replication' => 'sentinel', 'service' => 'mymaster',
        'parameters' => ['read_write_timeout' => 1]]);
    try {
        $master->incr('n');
    } catch (Predis\PredisException $error) {
        fwrite(STDERR, $error->getMessage() . "\n");
        // Against the Sentinel protocol, Predis does not ask the next Sentinel when one names
        // no master.
        $sentinels[] = array_shift($sentinels);
    }
    usleep(50000);
}
