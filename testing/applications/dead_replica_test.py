"""With a dead follower, three nodes say what a real Redis and its Sentinels say."""

import contextlib
import unittest

import redis

from testing.applications import redis_sentinel
from testing.process import nodes, resp

EXPECTED = {
    'connected': 1, 'in role': 1, 'wait': 1, 'master': ['master', 2, 2, 2], 'info': ['ok', 2, 3],
    'others': [('s_down,sentinel,disconnected', True), ('s_down,slave,disconnected', True),
               ('sentinel', False), ('slave', False)],
    'quorum': b'OK 2 usable Sentinels. Quorum and failover authorization can be reached',
}


def others_of(sentinel):
    listed = sentinel.sentinel_slaves('mymaster') + sentinel.sentinel_sentinels('mymaster')
    return sorted((each['flags'], 's-down-time' in each) for each in listed)


def facts_of(master, sentinel):
    view, info = sentinel.sentinel_master('mymaster'), sentinel.info('sentinel')['master0']
    return {'connected': master.info()['connected_slaves'], 'in role': len(master.role()[2]),
            'wait': master.wait(2, 100), 'others': others_of(sentinel),
            'master': [view[f] for f in ('flags', 'num-slaves', 'num-other-sentinels', 'quorum')],
            'info': [info[f] for f in ('status', 'slaves', 'sentinels')],
            'quorum': sentinel.execute_command('SENTINEL', 'CKQUORUM', 'mymaster')}


class DeadReplicaTest(unittest.TestCase):

    def check(self, master_port, sentinel_port, victim, restart):
        master, sentinel = (redis.Redis('127.0.0.1', p) for p in (master_port, sentinel_port))
        listener = self.enterContext(contextlib.closing(resp.Connection(sentinel_port, 60)))
        listener.call('PSUBSCRIBE', '?sdown')
        port = victim.client_port
        replica = f'slave 127.0.0.1:{port} 127.0.0.1 {port} @ mymaster 127.0.0.1 {master_port}'

        def agrees():
            with contextlib.suppress(redis.ResponseError):  # a live member was slow
                return facts_of(master, sentinel) == EXPECTED
        victim.kill()
        nodes.await_until('+sdown', lambda: listener.read()[2:] == ['+sdown', replica])
        nodes.await_until('the expected replies', agrees)
        restart()
        nodes.await_until('-sdown', lambda: listener.read()[2:] == ['-sdown', replica])

    def test_redis(self):
        cluster = redis_sentinel.Cluster(self)
        nodes.await_until('all know each other', cluster.is_whole, 60)
        master = cluster.leader(cluster.members)
        asked, victim = (member for member in cluster.members if member is not master)
        self.check(master.client_port, asked.sentinel.client_port, victim,
                   lambda: victim.start(master))

    def test_nodes(self):
        cluster = nodes.three_nodes(self, '--followers_as_replicas', *nodes.PATIENT)
        ports = {node: nodes.free_ports() for node in cluster}
        for node, port in ports.items():
            node.stop()
            node.flags.append(f'--sentinel_port={port}')
            node.start()
        # On a busy machine the leader may change, which the event names. Or the victim still counts
        # as down from its restart, and there is no event.
        for _ in range(2):
            with contextlib.suppress(TimeoutError):
                self.check_nodes(cluster, ports)
                return
            for node in cluster:
                if node.process.poll() is not None:
                    node.start()
        self.check_nodes(cluster, ports)

    def check_nodes(self, cluster, ports):
        leader = nodes.await_leader(cluster)
        asked, victim = (node for node in cluster if node is not leader)
        sentinel = redis.Redis('127.0.0.1', ports[asked])
        nodes.await_until('all are up', lambda: [d for _, d in others_of(sentinel)] == [False] * 4)
        self.check(leader.client_port, ports[asked], victim, victim.start)


if __name__ == '__main__':
    unittest.main()
