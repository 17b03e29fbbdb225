"""What the certificates of members, operators and clients may do, on both TLS networks."""

import pathlib
import unittest

from testing.process import certificates, ctl, nodes, programs


class RolesTest(unittest.TestCase):
    NETWORK = 'troupe'

    def host(self, offset, certificate, *flags):
        port = self.port + offset
        tls = [flag.replace('/node.', f'/{certificate}.')
               for flag in certificates.library_flags(self.files)]
        return programs.Member(self, 'tools/examples/accounts', 1, port, *tls, *flags,
                               f'--troupe.network={self.NETWORK}',
                               f'--troupe.address=127.0.0.1:{port}',
                               f'--troupe.join=127.0.0.1:{self.port}').start()

    def ctl(self, name, *words):
        code, out, said = ctl.run(self.port, f'--network={self.NETWORK}',
                                  *certificates.flags(self.files, name), *words, timeout=20)
        return code, out + said

    def await_refusal(self, host, *words):
        """ctl also fails if it does not reach the host in time, and is then run again."""
        before = self.log(host).count('may not ask for')

        def is_refused():
            code, said = self.ctl('web', *words)
            if code == ctl.UNKNOWN and 'in time' in said:
                return False
            self.assertEqual(code, ctl.REFUSED, (words, said))
            return self.log(host).count('may not ask for') > before
        nodes.await_until(f'the refusal of {words}', is_refused, 100)

    @staticmethod
    def log(host):
        return pathlib.Path(host.directory, 'log').read_text(encoding='utf-8')

    def setUp(self):
        self.port = nodes.free_ports(3)
        # The client's wildcard covers the members' name.
        self.files = certificates.make('node=127.0.0.1,db.shop.test', 'alice=alice',
                                       'web=127.0.0.1,web,*.shop.test', 'nobody')

    def test_a_client_only_asks_an_operator_is_logged_and_only_a_member_joins(self):
        roles = ['--troupe.tls-members=db.shop.test', '--troupe.tls-operators=alice',
                 '--troupe.tls-clients=web']
        first = ctl.found(self.host(0, 'node', *roles), f'--network={self.NETWORK}',
                          *certificates.flags(self.files, 'alice'))
        self.assertEqual(first.ask('add ann 5'), '5')
        self.assertIn('no member, operator or client', self.ctl('nobody', 'groups')[1])
        self.assertEqual(self.ctl('web', '--group=entities-3', 'calls')[0], ctl.DONE)
        backup = f'{nodes.make_dir()}/backup'
        for words in (['pause-moves'], ['remove-group', 'entities-3', '--yes'],
                      ['--group=entities-3', 'backup', backup],
                      ['--group=entities-3', 'retry-failures']):
            self.await_refusal(first, *words)
        self.assertIn("only an operator's", self.ctl('web', 'entity', 'account', 'ann')[1])
        code, said = self.ctl('web', 'backup', backup + '-all')
        self.assertNotEqual(code, ctl.DONE, said)
        self.assertIn('client web may not ask for retry-failures in entities-3', self.log(first))
        code, said = self.ctl('alice', 'backup', backup)
        self.assertEqual(code, ctl.DONE, said)
        self.assertIn('operator alice asks for backup in entities-3', self.log(first))

        intruder = self.host(1, 'web')
        self.assertEqual(self.host(2, 'node', *roles).ask('add ann 1'), '6')
        nodes.await_until('its reason', lambda: 'tls-members' in self.log(intruder), 60)
        self.assertNotIn(f':{intruder.raft_port}', self.ctl('web', 'hosts')[1])


class MiddlemanRolesTest(RolesTest):
    NETWORK = 'middleman-tls'


if __name__ == '__main__':
    unittest.main()
