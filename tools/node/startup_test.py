"""How a node finds its id, its addresses and its cluster, and what --check says of them."""

import os
import pathlib
import socket
import subprocess
import unittest

from testing.process import nodes, pages

_RESOLVER = os.path.abspath('tools/node/libfake_resolver.so')


def on_host(name, dns_error=socket.EAI_NONAME):
    return ('env', f'LD_PRELOAD={_RESOLVER}', f'FAKE_HOST_NAME={name}',
            f'FAKE_DNS_ERROR={dns_error}')


class StartupTest(unittest.TestCase):

    def node_on(self, host, *flags):
        port = nodes.free_ports()
        node = nodes.Node([f'--client_address=127.0.0.1:{port}', *flags], port)
        node.wrapper = on_host(host)
        self.addCleanup(node.discard)
        return node

    def expect_exit(self, code, text, node, *flags):
        """Runs another process with the flags of `node`, and these."""
        run = subprocess.run([*node.wrapper, nodes.NODE, *node.flags, *flags], timeout=60,
                             env={'HOME': node.directory}, capture_output=True, text=True)
        self.assertEqual(run.returncode, code, run.stderr)
        self.assertIn(text, run.stdout + run.stderr)

    def test_one_configuration_starts_all_members(self):
        port = nodes.free_ports(3)
        members = ', '.join(f'{i + 1} = db-{i}.svc.test:{port + i}' for i in range(3))
        config = pathlib.Path(nodes.make_dir(), 'node.conf')
        config.write_text(f'cluster = {members}\nlog-level = WARNING\n'
                          'election_timeout_min = 0.5 s\n')
        cluster = [self.node_on(f'db-{i}', f'--config={config}').start() for i in range(3)]
        self.assertEqual([node.status()['id'] for node in cluster], [1, 2, 3])
        self.assertEqual(cluster[0].call('SET', 'k', 'v'), 'OK')
        self.assertEqual(cluster[2].call('GET', 'k'), 'v')

    def test_the_id_follows_from_an_address_of_the_host(self):
        node = self.node_on('db', f'--cluster=1=db1,2=here.test:{nodes.free_ports()}')
        self.assertEqual(node.start().status()['id'], 2)
        self.expect_exit(2, 'choose one with --id', node, '--cluster=1=db1,2=db2')

    def test_redis_clients_reach_every_address_of_a_name(self):
        port = nodes.free_ports(3)
        node = nodes.Node([f'--client_address=several:{port}', f'--sentinel_port={port + 1}',
                           f'--raft_address=127.0.0.1:{port + 2}'], port)
        node.wrapper = (*on_host('db'), 'FAKE_ADDRESSES=127.0.0.1 127.0.0.2')
        self.addCleanup(node.discard)
        node.start()
        for address in (('127.0.0.1', port), ('127.0.0.2', port), ('127.0.0.2', port + 1)):
            with socket.create_connection(address, 60) as connection:
                connection.sendall(b'PING\r\n')
                self.assertEqual(connection.recv(100), b'+PONG\r\n')

    def test_a_resolver_that_says_try_again_is_worth_a_restart(self):
        node = self.node_on('db')
        node.wrapper = on_host('db', socket.EAI_AGAIN)
        for flag in 'raft_address', 'client_address', 'http_address', 'cluster=1':
            self.expect_exit(1, 'db1', node, f'--raft_address=127.0.0.1:{nodes.free_ports()}',
                             f'--{flag}=db1')

    def test_an_unknown_name_is_final_only_at_the_first_start(self):
        node = self.node_on('db', f'--raft_address=127.0.0.1:{nodes.free_ports()}')
        self.expect_exit(2, 'cannot listen on db1:7101', node, '--raft_address=db1')
        node.start().stop()
        self.expect_exit(1, 'cannot listen on db1:7101', node, '--raft_address=db1')

    def test_a_volume_that_is_not_mounted_yet_is_worth_a_restart(self):
        node = nodes.one_node(self)
        os.symlink(f'{node.directory}/volume/data', f'{node.directory}/link')
        self.expect_exit(1, 'No such file', node, f'--data_dir={node.directory}/link')

    def test_a_node_joins_through_any_member_of_its_list(self):
        first = nodes.allow_joins(nodes.one_node(self).start())
        first.call('SET', 'k', 'v')
        silent = self.enterContext(socket.create_server(('127.0.0.1', 0)))
        ports = nodes.free_ports(), silent.getsockname()[1], first.raft_port
        second = nodes.member(self, 2, '--join=' + ','.join(f'127.0.0.1:{p}' for p in ports))
        self.assertEqual(second.start().call('GET', 'k'), 'v')

    def test_a_check_works_beside_the_running_node(self):
        node = nodes.one_node(self)
        pages.serve(node)
        node.flags += ['--machine=rocksdb', '--snapshot_after_entries=1',
                       f'--data_dir={node.directory}/data']
        node.start().call('SET', 'k', 'v')
        nodes.await_until('a snapshot', lambda: node.status()['snapshot_index'])
        self.expect_exit(0, 'would start once the running one', node, '--check', '--batch=2MiB')
        other = self.enterContext(socket.create_server(('127.0.0.1', 0))).getsockname()[1]
        for edit, why in (('--id=2', 'belongs to node 1'),
                          (f'--client_address=127.0.0.1:{other}', 'already in use'),
                          (f'--client_address=127.0.0.1:{node.raft_port}', 'another flag'),
                          ('--join=http://db1:7101', 'URL'),
                          ('--machine=memory', '--machine=rocksdb')):
            self.expect_exit(2, why, node, '--check', edit)
        self.assertEqual(node.call('SET', 'k', 'w'), 'OK')


if __name__ == '__main__':
    unittest.main()
