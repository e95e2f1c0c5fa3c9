"""The members of this cluster, as Patroni's configuration on this machine names them, and whether all is well with them."""
import json
import ssl
from collections import namedtuple
from contextlib import closing
from urllib.request import urlopen

import psycopg2

# `status` finds this program by it.
NAME = 'moult-indexes'

SESSION = {
    'search_path': 'pg_catalog',
    # A large index takes hours, whatever limit a database or a role has. A lock is waited for: a waiting session holds none that writers need.
    'statement_timeout': 0,
    'lock_timeout': 0,
    # A rebuilt index that is lost with its leader is rebuilt again. Waiting for a standby would only hold the lock longer.
    'synchronous_commit': 'local',
    # One processor at most: the others belong to the application.
    'max_parallel_maintenance_workers': 0,
    # Without this program nobody would stop a rebuild for others.
    'client_connection_check_interval': '5s',
}

# While an upgrade runs, Patroni has this setting from Moult, with this value, and keeps the log for members that are away.
UPGRADE = ('member_slots_ttl', 7200)

# Collations that columns name have versions of their own, in every database. Those of one library change together, so one of each stands for all;
# `unicode` is newer than PostgreSQL 15.
NAMED = """select string_agg(collversion, ', ' order by collprovider) as written,
    string_agg(pg_collation_actual_version(oid), ', ' order by collprovider) as here
  from (select distinct on (collprovider) oid, collprovider, collversion from pg_collation
    where collprovider in ('c', 'i') and collversion is not null and collname <> 'unicode' and collencoding in (-1, pg_char_to_encoding(getdatabaseencoding()))
    order by collprovider, oid) one"""

FACTS = f"""select pg_is_in_recovery(), extract(epoch from now() - pg_postmaster_start_time())::int,
  coalesce((select status from pg_stat_wal_receiver), 'stopped'),
  array(select pg_database_collation_actual_version(oid) from pg_database order by oid) || (select here from ({NAMED}) named)"""

Member = namedtuple('Member', 'host follows up receives locales')


class Waits(Exception):
    """Nothing is rebuilt now; the text says why."""


def obstacle(members, settings, seconds):
    """What stands against a rebuild, or None."""
    name, value = UPGRADE
    if settings.get(name) == value:
        return f'an upgrade is under way ({name} is {value})'
    if settings.get('pause'):
        return 'Patroni is paused'
    for one in members:
        if one.locales != members[0].locales:
            return f'{one.host} has other locales than {members[0].host}'
        if one.follows and one.receives != 'streaming':
            return f'{one.host} does not follow the leader'
        if one.up < seconds:
            return f'{one.host} has been up for less than {seconds} s'
    return None


def connect(database, **login):
    options = ' '.join(f'-c {name}={value}' for name, value in SESSION.items())
    session = psycopg2.connect(dbname=database, application_name=NAME, connect_timeout=3, options=options, **login)
    session.autocommit = True
    return session


def rows(session, query, values=None):
    with session.cursor() as cursor:
        cursor.execute(query, values)
        return cursor.fetchall() if cursor.description else []


def first_line(error):
    return str(error).strip().split('\n', maxsplit=1)[0]


class Cluster:
    """Asks the members, over the network as they ask each other."""

    def __init__(self, path):
        with open(path, encoding='utf8') as file:
            config = json.load(file)
        postgres = config['postgresql']
        self.data = postgres['data_dir']
        self.login = dict(postgres['authentication']['superuser'])
        self.login['user'] = self.login.pop('username')
        self.here = {'host': postgres['parameters']['unix_socket_directories'], 'user': self.login['user']}
        # Every member has an etcd at the same address.
        self.hosts = [host.rsplit(':', 1)[0] for host in config['etcd3']['hosts']]
        self.api = config['restapi']

    def obstacle(self, seconds):
        return obstacle([self.ask(host) for host in self.hosts], self.settings(), seconds)

    def ask(self, host):
        try:
            with closing(connect('postgres', host=host, **self.login)) as session:
                return Member(host, *rows(session, FACTS)[0])
        except psycopg2.OperationalError as error:
            raise Waits(f'{host} does not answer: {first_line(error)}') from error

    def settings(self):
        """https://patroni.readthedocs.io/en/latest/rest_api.html#config-endpoint"""
        trust = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        trust.load_verify_locations(self.api['cafile'])
        try:
            with urlopen(f"https://{self.api['connect_address']}/config", timeout=5, context=trust) as answer:
                return json.load(answer)
        except OSError as error:
            raise Waits(f'Patroni does not answer: {error}') from error
