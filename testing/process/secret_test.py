"""Redis nodes and ctl with a shared secret. If TROUPE_OLDER names a directory with the `node` of an
earlier release, the cluster that gets a secret begins with that."""

import os
import secrets
import time
import unittest

from testing.process import certificates, ctl, load, nodes

FIRST = f'{os.environ["TROUPE_OLDER"]}/node' if 'TROUPE_OLDER' in os.environ else nodes.NODE


class SecretTest(unittest.TestCase):

    def check(self, *flags):
        node = nodes.one_node(self)
        node.flags += ['--check', *flags]
        return node.launch().process.wait(timeout=60), node.log()

    def test_wrong_flags_are_refused_with_what_to_do(self):
        secret = f'--secret_file={certificates.secret_file()}'
        for flags, why in (([f'--secret_file={certificates.secret_file("hunter2")}'],
                            '--secret_file: .*line 1: a secret has at least 32'),
                           ([f'--secret_file={nodes.make_dir()}/none'], '--secret_file: .*No such'),
                           ([secret, '--network=middleman'], 'middleman needs certificates'),
                           ([secret, '--tls_key=key'], '--tls_cert: is missing'),
                           ([secret, '--tls_members=db1'], 'roles need a certificate'),
                           ([secret, '--tls_allowed_names=db1'], 'needs --tls_cert')):
            code, said = self.check(*flags)
            self.assertEqual(code, 2, said)
            self.assertRegex(said, why)

    def test_a_running_cluster_gets_a_secret(self):
        cluster = nodes.several_nodes(self, 3, *(['--http_address='] * (FIRST != nodes.NODE)),
                                      program=FIRST)
        secret = f'--secret_file={certificates.secret_file()}'
        running = load.Load('moving', cluster, 3)
        self.addCleanup(running.finish)
        for more in ['--insecure_raft_port'], []:
            for node in cluster:
                self.assertEqual(node.stop()[0], 0, node.log())
                node.flags = [f for f in node.flags if 'secret' not in f and 'insecure' not in f]
                node.flags += [secret, *more]
                node.program = nodes.NODE
                node.start()
                last = nodes.await_leader(cluster, 60).status()['last_log_index']
                nodes.await_until('it has caught up',
                                  lambda: node.status()['applied_index'] >= last, 60)
        running.finish()
        load.check_writes(self, cluster, running.writers)
        code, _, said = ctl.run(cluster[0].raft_port, 'members', timeout=30)
        self.assertEqual(code, ctl.REFUSED)
        self.assertIn('Give this side the secret', said)
        ctl.do(cluster[0], secret, 'health')

    def test_a_secret_is_replaced_without_a_restart_and_the_old_one_is_revoked(self):
        old, new = secrets.token_hex(32), secrets.token_hex(32)
        port = nodes.free_ports(3)
        members = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(3))
        files = [certificates.secret_file(old) for _ in range(3)]
        cluster = [nodes.member(self, i + 1, f'--cluster={members}', f'--secret_file={files[i]}',
                                f'--raft_address=127.0.0.1:{port + i}').start() for i in range(3)]
        nodes.await_leader(cluster, 60)
        running = load.Load('rotating', cluster, 3)
        self.addCleanup(running.finish)

        def run_ctl(number, *lines):
            return ctl.run(port + number, f'--secret_file={certificates.secret_file(*lines)}',
                           'status', timeout=30)
        for lines, probe, code in ((old, new), new, ctl.DONE), ((new,), old, ctl.REFUSED):
            for i, file in enumerate(files):
                certificates.put_secrets(file, *lines)
                nodes.await_until('the file counts', lambda: run_ctl(i, probe)[0] == code, 60)
                since = time.monotonic()
                nodes.await_until('a write at each node', lambda: all(
                    writer.acks and writer.acks[-1][0] > since for writer in running.writers), 60)
        running.finish()
        load.check_writes(self, cluster, running.writers)
        self.assertIn("the peer does not take this side's secret", run_ctl(0, old)[2])
        self.assertEqual(run_ctl(0, old, new)[0], ctl.DONE)
        unknown = sum(len(w.unknown) + w.unknown_increments for w in running.writers)
        print(f'{unknown} writes had an unknown outcome')


if __name__ == '__main__':
    unittest.main()
