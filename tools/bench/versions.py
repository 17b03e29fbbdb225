"""Three nodes of this version and three of another one, in turns: whether anything got slower."""

import statistics
import sys

from tools.bench import compare

ROUNDS = 8
ROCKSDB = ('--machine=rocksdb', '--prepare=100000')
LOADS = (*compare.LOADS,
         compare.Load('32 clients, 64 GETs at a time', 'get', 32, 2_000_000, 64),
         compare.Load('4 clients, SET of 1 MB', 'set', 4, 600, 1,
                      ('--value_bytes=1000000', '--keys=20')),
         compare.Load('4 clients, SET of 5 MB', 'set', 4, 120, 1,
                      ('--value_bytes=5000000', '--keys=20')),
         compare.Load('RocksDB, 50 clients, SET', 'set', 50, 60_000, 1, ROCKSDB),
         compare.Load('RocksDB, 32 clients, 64 SETs at a time', 'set', 32, 400_000, 64, ROCKSDB),
         compare.Load('RocksDB, 32 clients, 64 GETs at a time', 'get', 32, 1_000_000, 64, ROCKSDB))


def both(load: compare.Load, node: str, this_first: bool) -> tuple[compare.Result, compare.Result]:
    """Returns the results of this version and of the other. A run leaves work to the next one."""
    if this_first:
        return compare.bench(load), compare.bench(load, f'--node={node}')
    other = compare.bench(load, f'--node={node}')
    return compare.bench(load), other


def main() -> None:
    """Prints a Markdown table with the medians, and the median of each round's ratio of rates."""
    if len(sys.argv) != 2:
        sys.exit('usage: versions OTHER_NODE, the absolute path of a program')
    compare.print_row('', 'this version', 'the other one', '')
    compare.print_row(*['---'] * 4)
    for load in LOADS:
        rounds = [both(load, sys.argv[1], i % 2 == 0) for i in range(ROUNDS)]
        ratio = statistics.median(this.rate / other.rate for this, other in rounds)
        cells = (compare.text_of(list(results)) for results in zip(*rounds))
        compare.print_row(load.name, *cells, f'{ratio:.2f}')


if __name__ == '__main__':
    main()
