"""A short run of each decoder with libFuzzer. TROUPE_SEED sets where it begins."""

import os
import subprocess
import tempfile
import unittest

FUZZ = os.path.abspath('testing/fuzz/fuzz')
SEED = int(os.environ.get('TROUPE_SEED', 1))
RUNS = -1 if 'FUZZ_SECONDS' in os.environ else 5000  # -1: no limit
MOST_SECONDS = int(os.environ.get('FUZZ_SECONDS', 3))

# A type of RDB and a value: compressed, a listpack, a ziplist, an intset, a zipmap, a score, and a
# stream with a pending entry.
_ID = b'\0\0\0\0\0\0\0\1' * 2
VALUES = [
    b'\x00\xc3\x05\x0a\x00a\xe0\x00\x00',
    b'\x12\x01\x02\x0c\x0c\0\0\0\x02\0\x81a\x02\x07\x01\xff',
    b'\x0c\x10\x10\0\0\0\x0d\0\0\0\x02\0\0\x01a\x03\xf2\xff',
    b'\x0b\x0a\x02\0\0\0\x01\0\0\0\x07\0',
    b'\x09\x07\x01\x01f\x01\0v\xff',
    b'\x05\x01\x01m\0\0\0\0\0\0\xf0\x3f',
    b'\x13\x01\x10' + _ID +
    b'\x1d\x1d\0\0\0\x0a\0\1\1\0\1\1\1\x81a\2\0\1\2\1\0\1\0\1\x81b\2\4\1\xff'
    b'\1\1\1\1\1\0\0\1\1\1g\1\1\1\1' + _ID + bytes(8) + b'\1\1\1c' + bytes(8) + b'\1' + _ID,
]

# A sample_tree of codec.cc, with one child.
TREE = b'\7\1\1k\1\0\1\2\2\4\1' + b'\1\0\2ab\0'

# What a run begins with, so that it gets somewhere soon.
SAMPLES = {
    'command': [b'\x01\x00\x01k\x01v'],
    'frames': [],
    'hello': [b'\x08\x01\x10\x02'],
    'json': [TREE, b'{"number":"-7","values":{"k":1.5,"n":null},"choice":{"1":[1,2.0]},"children":'
                   b'[{"values":[[{"base64":"/w=="},"NaN"]],"choice":{"2":[97,98]}}]}'],
    'messages': [],
    'quorum': [b'majority(1,2,3)', b'read 3 write 2 of (1*2,2,3,4)',
               b'2 of {east: majority(1,2,3), west: majority(4,5,6)*2, 7}'],
    'rdb': [b'REDIS0010\xfa\1a\1b\xfe\0\xfc' + bytes(8) + value[:1] + b'\1k' + value[1:] + b'\xff'
            + bytes(8) for value in VALUES],
    'restore': VALUES,
    'schema': [b'\0' + TREE],
    'session': [b'*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\nGET k\r\nSTATUS\r\n',
                b'HELLO 3\r\nMULTI\r\nSET a 1\r\nGET a\r\nEXEC\r\nSET a 1\r\nGET a\r\nINCR a\r\n',
                b'WATCH a\r\nMULTI\r\nINCR a\r\nPING\r\nSESSION s 1 EXEC\r\n',
                b'SUBSCRIBE a b\r\nPING\r\nRESET\r\nCLIENT KILL ID 2\r\nSYNC\r\n',
                b'BLPOP a 1\r\nEVAL s 1 k\r\nCLIENT TRACKING ON\r\nSELECT 1\r\nGET a\r\n',
                b'MSET a 1 b 2\r\nMGET a b\r\nSESSION s 1 INCR n\r\nREAD stale GET n\r\nQUIT\r\n'],
    'tls': [b'\x16\x03\x01\x00\x05\x01\x00\x00\x01\x00'],
    'users': [b'user alice on >secret ~app:* %R~x +@read +set -@dangerous +client|id\n'],
    'value': [TREE],
}


class FuzzTest(unittest.TestCase):

    def test_every_decoder_keeps_its_rule(self) -> None:
        known = subprocess.run([FUZZ], capture_output=True, text=True, check=False).stderr
        self.assertEqual(known.split('is one of:')[1].split(), sorted(SAMPLES))
        for name, samples in SAMPLES.items():
            with self.subTest(name), tempfile.TemporaryDirectory() as corpus:
                for number, sample in enumerate(samples):
                    with open(f'{corpus}/{number}', 'wb') as file:
                        file.write(sample)
                done = subprocess.run(
                    [FUZZ, name, f'-seed={SEED}', f'-runs={RUNS}',
                     f'-max_total_time={MOST_SECONDS}', f'-artifact_prefix={corpus}/', corpus],
                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
                said = done.stdout.decode(errors='replace')
                self.assertEqual(done.returncode, 0, f'To repeat it: tools/bazel run '
                                 f'//testing/fuzz -- {name} -seed={SEED}\n{said[-3000:]}')
                print(name, said.splitlines()[-1], flush=True)


if __name__ == '__main__':
    unittest.main()
