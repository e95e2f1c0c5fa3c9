"""Runs this machine's Patroni with a server and an etcd of its own, on loopback. A proxy fails one renewal of the lease as etcd does
while its leader changes: https://github.com/etcd-io/etcd/issues/21671

Usage: lessor-error.py POSTGRESQL_PROGRAMS. Prints `kept running` or `stopped`.
"""
import http.client
import json
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

ETCD, PROXY = 23891, 23892
ERROR = {'error': {'grpc_code': 2, 'http_code': 500, 'message': 'not a primary lessor', 'http_status': 'Internal Server Error'}}
must_fail, has_failed = threading.Event(), threading.Event()


class Proxy(BaseHTTPRequestHandler):
    def forward(self):
        body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
        if self.path.endswith('/lease/keepalive') and must_fail.is_set() and not has_failed.is_set():
            has_failed.set()
            self.send_response(500)
            self.send_header('Connection', 'close')
            self.end_headers()
            self.wfile.write(json.dumps(ERROR).encode())
            return
        with suppress(OSError, http.client.HTTPException):
            etcd = http.client.HTTPConnection('127.0.0.1', ETCD)
            etcd.request(self.command, self.path, body)
            response = etcd.getresponse()
            self.send_response(response.status)
            self.send_header('Transfer-Encoding', 'chunked')
            self.send_header('Connection', 'close')
            self.end_headers()
            while chunk := response.read1(65536):
                self.wfile.write(b'%x\r\n%s\r\n' % (len(chunk), chunk))
            self.wfile.write(b'0\r\n\r\n')

    protocol_version = 'HTTP/1.1'
    do_GET = do_POST = forward

    def log_message(self, *_):
        pass


def count_renewals(log):
    return log.read_text().count('the leader with the lock')


def wait_until(condition, log):
    deadline = time.monotonic() + 90
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(log.read_text()[-3000:])
        time.sleep(0.2)


def write_configuration(folder):
    login = {'username': 'postgres', 'password': 'not-a-secret'}
    (folder / 'patroni.json').write_text(json.dumps({
        'scope': 'lessor', 'name': 'only',
        'restapi': {'listen': '127.0.0.1:23893', 'connect_address': 'only:23893'},
        'etcd3': {'hosts': [f'127.0.0.1:{PROXY}'], 'use_proxies': True},
        'bootstrap': {'dcs': {'ttl': 30, 'loop_wait': 1, 'retry_timeout': 10}, 'initdb': ['no-sync']},
        'postgresql': {
            'listen': '127.0.0.1:23894', 'connect_address': 'only:23894', 'data_dir': f'{folder}/data', 'bin_dir': sys.argv[1],
            'pgpass': f'{folder}/pgpass', 'parameters': {'unix_socket_directories': str(folder), 'fsync': 'off'},
            'authentication': {'superuser': login, 'replication': {**login, 'username': 'replicator'}},
        },
    }))


def run_experiment(folder, log):
    wait_until(lambda: count_renewals(log) > 0, log)
    pid_file = folder / 'data/postmaster.pid'
    before = pid_file.read_text().split()[0]
    must_fail.set()
    wait_until(has_failed.is_set, log)
    renewals = count_renewals(log)
    wait_until(lambda: count_renewals(log) >= renewals + 3, log)
    print('kept running' if pid_file.read_text().split()[0] == before else 'stopped')


def main(folder):
    write_configuration(folder)
    threading.Thread(target=ThreadingHTTPServer(('127.0.0.1', PROXY), Proxy).serve_forever, daemon=True).start()
    url, log = f'http://127.0.0.1:{ETCD}', folder / 'log'
    etcd = ['etcd', f'--data-dir={folder}/etcd', f'--listen-client-urls={url}', f'--advertise-client-urls={url}',
            '--listen-peer-urls=http://127.0.0.1:23890']
    with log.open('w') as output:
        processes = [subprocess.Popen(etcd, stderr=subprocess.DEVNULL),
                     subprocess.Popen([sys.executable, '/usr/bin/patroni', f'{folder}/patroni.json'], stdout=output, stderr=output)]
        try:
            run_experiment(folder, log)
        finally:
            for process in reversed(processes):
                process.terminate()
                process.wait()


with tempfile.TemporaryDirectory() as name:
    main(Path(name))
