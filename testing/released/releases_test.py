"""The data that each release stored opens whole (README.md)."""

import json
import pathlib
import shutil
import subprocess
import tarfile
import unittest

from testing.process import nodes

HERE = 'testing/released'
LAST_RELEASED_VERSION = 6  # cluster_version::oldest_peer


class Case(unittest.TestCase):
    def setUp(self):
        self.directory = nodes.make_dir()
        self.addCleanup(shutil.rmtree, self.directory)

    def run_mode(self, name, mode, data, *options):
        done = subprocess.run([f'{HERE}/{name}', f'--troupe.data-dir={data}',
                               f'--troupe.address=127.0.0.1:{nodes.free_ports()}', *options, mode],
                              capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


class Programs(Case):
    def test_replicated_actors_and_hosts_of_0_3_0(self):
        self.run_mode('ledger', 'use', self.directory)

    def test_calls_clients_setups_and_backups_of_0_4_0(self):
        for mode in 'calls', 'setup', 'back-up', 'restore':
            self.run_mode('depot', mode, f'{self.directory}/node')
            shutil.rmtree(f'{self.directory}/node')

    def test_entities_and_managed_hosts_of_0_5_0(self):
        for mode in 'use', 'steps':
            self.run_mode('parking', mode, f'{self.directory}/{mode}')

    def test_tasks_feeds_and_idempotency_keys_of_0_6_0(self):
        for mode in 'use', 'world':
            self.run_mode('parcels', mode, f'{self.directory}/{mode}')


class StoredData(Case):
    def unpack(self, release, name):
        into = pathlib.Path(self.directory, name)
        shutil.rmtree(into, ignore_errors=True)
        with tarfile.open(f'{HERE}/data/{release}.tar.xz') as archive:
            archive.extractall(self.directory, (f for f in archive if f.name.split('/')[0] == name))
        return into

    def assert_snapshot_has(self, data, *magics):
        snapshot, = data.glob('snapshots/*.snapshot')
        for magic in magics:
            self.assertIn(magic, snapshot.read_bytes())

    def check_node(self, data, machine):
        """It replies as the release did, takes a write, and has both after a restart.

        The first run upgrades manually, so it keeps the versions of the last release.
        """
        node = nodes.one_node(self)
        flags = [*node.flags, f'--data_dir={data}', f'--machine={machine}']
        founding_ids = {json.loads(file.read_text()) for file in data.glob('founding_id.json')}
        for run, auto_upgrade in (1, 'false'), (2, 'true'):
            node.flags = [*flags, f'--auto_upgrade={auto_upgrade}']
            node.start()
            for words, reply in json.loads((data / 'replies.json').read_text()):
                self.assertEqual(node.call(*words), reply, words)
            self.assertEqual(node.call('INCR', 'runs'), run)
            if run == 1:
                self.assertEqual(node.status()['cluster_version'], LAST_RELEASED_VERSION)
            nodes.await_until('the cluster has an id', lambda: 'founding_id' in node.status())
            founding_ids.add(node.status()['founding_id'])
            # A state that did not open would be replaced, and give the same replies.
            self.assertNotIn('rebuilding', node.log())
            self.assertEqual(node.stop()[0], 0)
        self.assertEqual(len(founding_ids), 1)

    def check_release(self, release, magic):
        with self.subTest('the snapshot in memory'):
            data = self.unpack(release, 'memory')
            self.assert_snapshot_has(data, magic)
            self.check_node(data, 'memory')
        with self.subTest('the state in RocksDB'):
            self.check_node(self.unpack(release, 'rocksdb'), 'rocksdb')
        with self.subTest('the snapshot of RocksDB'):
            data = self.unpack(release, 'rocksdb')
            self.assert_snapshot_has(data, b'TROUPER1')
            shutil.rmtree(data / 'machine')
            self.check_node(data, 'rocksdb')

    def test_a_node_of_0_1_0(self):
        self.check_release('0.1.0', b'TROUPEK1')

    def test_a_node_of_0_2_0(self):
        self.check_release('0.2.0', b'TROUPEK2')

    def test_a_node_of_0_3_0(self):
        self.assertTrue(list(self.unpack('0.3.0', 'rocksdb').glob('snapshots/*.link')))
        self.check_release('0.3.0', b'TROUPEK3')

    def test_a_replicated_actor_of_0_3_0(self):
        data = self.unpack('0.3.0', 'actor')
        self.assert_snapshot_has(data, b'TROUPEX1', b'TROUPEX2', b'TROUPEA1', b'TROUPEV1')
        self.run_mode('ledger', 'open-actor', data)

    def test_a_killed_host_of_0_3_0(self):
        data = self.unpack('0.3.0', 'host')
        with_last_write = [file.name for file in data.rglob('*')
                           if file.is_file() and b'latecomer' in file.read_bytes()]
        self.assertEqual(with_last_write, ['journal'])
        self.run_mode('ledger', 'open-host', data)

    def test_a_node_of_0_4_0(self):
        replies = json.loads((self.unpack('0.4.0', 'memory') / 'replies.json').read_text())
        # Fields expire only from machine version 2 on.
        self.assertIn([7258118400, 7258118401, -2], [reply for _, reply in replies])
        self.check_release('0.4.0', b'TROUPEK3')

    def test_a_replicated_actor_of_0_4_0(self):
        data = self.unpack('0.4.0', 'actor')
        self.assert_snapshot_has(data, b'TROUPET1', b'TROUPEV2')
        for magic in b'TROUPECO', b'TROUPELE':
            self.assertIn(magic, (data / 'vote').read_bytes())
        self.run_mode('depot', 'open-actor', data)

    def test_a_killed_host_of_0_4_0(self):
        data = self.unpack('0.4.0', 'host')
        self.assert_snapshot_has(data / 'groups/shop', b'TROUPEV1', b'TROUPET1')
        incarnation = slice(41, 49)  # after the twin file's header and the field's tag
        before = (data / 'host.record').read_bytes()[incarnation]
        self.run_mode('ledger', 'open-host', data)
        self.assertEqual((data / 'host.record').read_bytes()[incarnation], before)

    def test_calls_clients_and_a_torn_journal_of_0_4_0(self):
        data = self.unpack('0.4.0', 'depot')
        self.assertTrue(b'TROUPEJX' in (data / 'journal').read_bytes())
        self.assert_snapshot_has(data / 'groups/central', b'TROUPET1', b'TROUPEV2')
        self.assert_snapshot_has(data / 'groups/early', b'TROUPET1')
        self.run_mode('depot', 'open', data)

    def test_a_node_of_0_5_0(self):
        data = self.unpack('0.5.0', 'memory')
        snapshot, = data.glob('snapshots/*.snapshot')
        self.assertEqual(snapshot.read_bytes()[84], 3, 'the machine version')
        self.assertTrue((data / 'founding_id.json').exists())
        self.check_release('0.5.0', b'TROUPEK3')

    def test_a_reused_segment_of_0_5_0(self):
        data = self.unpack('0.5.0-reused', 'memory')
        newest = max(data.glob('log/*.segment')).read_bytes()
        self.assertEqual(newest[72], 1, 'it is reused')
        self.assertGreater(newest.rindex(b'xxxx'), newest.rindex(b'last'))
        self.check_node(data, 'memory')

    def test_replicated_actors_and_hosts_of_0_5_0(self):
        for program, name, mode in (('depot', 'actor', 'open-actor'), ('depot', 'depot', 'open'),
                                    ('ledger', 'host', 'open-host')):
            with self.subTest(name):
                self.run_mode(program, mode, self.unpack('0.5.0', name))

    def test_entities_and_a_managed_host_of_0_5_0(self):
        data = self.unpack('0.5.0', 'entities')
        self.assertTrue(list(data.glob('groups/troupe.hosts/snapshots/*.snapshot')))
        # This shard has the driver whom the lots have called.
        self.assert_snapshot_has(data / 'groups/entities-0', b'TROUPEL1', b'TROUPET1')
        self.run_mode('parking', 'open', data)

    def test_a_node_of_0_6_0(self):
        recorder = self.unpack('0.6.0', 'memory') / 'snapshots/recorder'
        self.assertEqual(recorder.read_bytes()[:8], b'TROUPEH1')
        self.check_release('0.6.0', b'TROUPEK3')

    def test_replicated_actors_and_hosts_of_0_6_0(self):
        for program, name, mode in (('depot', 'actor', 'open-actor'), ('depot', 'depot', 'open'),
                                    ('ledger', 'host', 'open-host')):
            with self.subTest(name):
                self.run_mode(program, mode, self.unpack('0.6.0', name))

    def test_outcomes_of_0_6_0(self):
        data = self.unpack('0.6.0', 'entities')
        self.assert_snapshot_has(data / 'groups/entities-0', b'TROUPEO1')
        self.run_mode('parking', 'open', data)

    def test_pending_work_a_feed_and_idempotency_keys_of_0_6_0(self):
        data = self.unpack('0.6.0', 'parcels')
        for shard in data / 'groups/entities-0', data / 'groups/entities-1':
            # The last two are the errors of a timer or response, and of a task.
            self.assert_snapshot_has(shard, b'TROUPEO1', b'TROUPEI1', b'on strike',
                                     b'cannot_connect_to_node')
            self.assertEqual((shard / 'snapshots/recorder').read_bytes()[:8], b'TROUPEH1')
        self.run_mode('parcels', 'open', data)

    def test_programs_open_their_oldest_data_with_a_manual_upgrade(self):
        for release, program, name, mode in (('0.3.0', 'ledger', 'actor', 'open-actor'),
                                             ('0.3.0', 'ledger', 'host', 'open-host'),
                                             ('0.4.0', 'depot', 'depot', 'open'),
                                             ('0.5.0', 'parking', 'entities', 'open'),
                                             ('0.6.0', 'parcels', 'parcels', 'open'),
                                             ('0.7.0', 'hotel', 'hotel', 'open')):
            with self.subTest(f'{name} of {release}'):
                self.run_mode(program, mode, self.unpack(release, name), '--troupe.manual-upgrade')

    def test_a_node_of_0_7_0(self):
        self.check_release('0.7.0', b'TROUPEK3')

    def test_the_earlier_programs_of_0_7_0(self):
        for program, name, mode in (('depot', 'actor', 'open-actor'), ('depot', 'depot', 'open'),
                                    ('ledger', 'host', 'open-host'),
                                    ('parking', 'entities', 'open'),
                                    ('parcels', 'parcels', 'open')):
            with self.subTest(name):
                self.run_mode(program, mode, self.unpack('0.7.0', name))

    def unpack_hotel(self, name):
        data = self.unpack('0.7.0', name)
        snapshots = b''.join(map(pathlib.Path.read_bytes,
                                 data.glob('groups/entities-*/snapshots/*.snapshot')))
        # A row, the error of a call that is set aside, an erased entity, and a long answer.
        for text in b'room 2', b'bad_alloc', b'early gone', b'b' * 300, b'TROUPEI1':
            self.assertTrue(text in snapshots, text)
        self.assertFalse(b'late ' in snapshots, 'only the log has the later half')
        return data

    def test_rows_runs_and_pending_work_of_0_7_0(self):
        self.run_mode('hotel', 'open', self.unpack_hotel('hotel'))

    def test_a_disk_store_of_0_7_0(self):
        data = self.unpack_hotel('hotel-on-disk')
        self.assertTrue(list(data.glob('entity-store/**/CURRENT')))
        self.run_mode('hotel', 'open', data, '--troupe.entity-store=disk')


if __name__ == '__main__':
    unittest.main()
