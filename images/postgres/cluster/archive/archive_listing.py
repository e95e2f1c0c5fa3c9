"""Lists the archived WAL of a stanza, and follows it across timelines.

pgBackRest keeps 256 segments in a directory, and each listing is a request to S3. A busy cluster has thousands of directories, so they are
listed only when they are needed. A complete one never changes, so its first and last upload time are kept in a summary.
"""
import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import lru_cache

SEGMENT_BYTES = 16 * 1024 * 1024
SEGMENTS_PER_LOG = 256

# Each listing is a process of pgBackRest, which takes some 15 MiB.
PARALLEL_LISTINGS = 4


def parse_lsn(text):
    high, low = text.split('/')
    return int(high, 16) << 32 | int(low, 16)


def parse_segment_number(name):
    return int(name[8:16], 16) * SEGMENTS_PER_LOG + int(name[16:24], 16)


def format_segment(timeline, number):
    return f'{timeline:08X}{number // SEGMENTS_PER_LOG:08X}{number % SEGMENTS_PER_LOG:08X}'


def run(*command):
    """Returns a program's output, or exits with its error."""
    done = subprocess.run(command, capture_output=True, text=True, errors='replace', env={**os.environ, 'TZ': 'UTC'})
    if done.returncode != 0:
        sys.exit(f'{os.path.basename(command[0])} failed: {done.stderr.strip()}')
    return done.stdout


def run_pgbackrest(*arguments):
    return run(os.path.join(os.path.dirname(sys.argv[0]), 'pgbackrest'), *arguments)


def list_folder(path):
    return json.loads(run_pgbackrest('repo-ls', '--output=json', path))


def read_summaries(path):
    """Returns the summary of each stanza. The file is only a cache, so an unreadable one counts as empty."""
    try:
        with open(path, encoding='utf8') as file:
            return {stanza: {name: (int(first), int(last)) for name, (first, last) in summary.items()}
                    for stanza, summary in json.load(file).items()}
    except (OSError, ValueError, TypeError, AttributeError):
        return {}


def write_summaries(path, summaries):
    with open(f'{path}.new', 'w', encoding='utf8') as file:
        json.dump(summaries, file, separators=(',', ':'))
    os.replace(f'{path}.new', path)


class Archive:
    """The WAL of one stanza. `complete` has the first and the last upload time of the directories that are known to have all segments."""

    def __init__(self, stanza, summary=None):
        self.directories = {}
        self.history_paths = {}
        self.histories = {}
        self.incomplete = {}
        self.list_directory = lru_cache(maxsize=16)(self.download_listing)
        for version in list_folder(f'archive/{stanza}'):
            if re.fullmatch(r'[\d.]+-\d+', version):
                self.add_entries(f'archive/{stanza}/{version}')
        self.complete = {name: times for name, times in (summary or {}).items() if name in self.directories}
        # pgBackRest expires the oldest segments first, which can leave a part of their directory.
        self.complete.pop(min(self.directories, default=None), None)

    def add_entries(self, folder):
        for name in list_folder(folder):
            if re.fullmatch(r'[0-9A-F]{16}', name):
                self.directories[name] = f'{folder}/{name}'
            elif re.fullmatch(r'[0-9A-F]{8}\.history', name):
                self.history_paths[int(name[:8], 16)] = f'{folder}/{name}'

    def download_listing(self, directory):
        uploads = {name[:24]: entry['time'] for name, entry in list_folder(self.directories[directory]).items()
                   if re.fullmatch(r'[0-9A-F]{24}-[0-9a-f]{40}(\.zst)?', name)}
        if len(uploads) == SEGMENTS_PER_LOG:
            self.complete[directory] = (min(uploads.values()), max(uploads.values()))
        else:
            self.incomplete[directory] = uploads
        return uploads

    def read_uploads(self, directory):
        """Returns the upload time of each segment in a directory."""
        if directory not in self.directories:
            return {}
        return self.incomplete[directory] if directory in self.incomplete else self.list_directory(directory)

    def list_new_directories(self):
        """Lists all directories that the summary lacks, and keeps only the segments of incomplete ones in memory."""
        with ThreadPoolExecutor(PARALLEL_LISTINGS) as pool:
            list(pool.map(lambda name: len(self.read_uploads(name)), [name for name in self.directories if name not in self.complete]))

    def read_history(self, timeline):
        """Returns the ancestors of a timeline, oldest first, each with the position at which it ends."""
        if timeline not in self.histories:
            text = run_pgbackrest('repo-get', self.history_paths[timeline])
            self.histories[timeline] = [(int(one), parse_lsn(end)) for one, end in re.findall(r'^(\d+)\t(\S+)', text, re.MULTILINE)]
        return self.histories[timeline]


class Lineage:
    """The WAL from a backup to the newest timeline that descends from it. Segments are identified by their numbers."""

    def __init__(self, archive, backup):
        self.archive = archive
        self.first = parse_segment_number(backup['first'])
        self.timeline = int(backup['timeline'], 16)
        self.ancestors = []
        for later in sorted((one for one in archive.history_paths if one > self.timeline), reverse=True):
            ancestors = archive.read_history(later)
            if dict(ancestors).get(self.timeline, 0) >= parse_lsn(backup['lsn']):
                self.timeline, self.ancestors = later, ancestors
                break

    def name_segment(self, number):
        """Safety rule: the segment of a promotion is the new timeline's. The old primary's may have commits that the failover discarded."""
        timeline = next((one for one, end in self.ancestors if number < end // SEGMENT_BYTES), self.timeline)
        return format_segment(timeline, number)

    def read_upload(self, number):
        """Returns the time at which a segment was uploaded, or None if it is missing."""
        name = self.name_segment(number)
        return self.archive.read_uploads(name[:16]).get(name)

    def get_summary(self, number):
        """Returns the upload times of a complete directory, if a segment is its first and the lineage has all of it. Otherwise None."""
        if number % SEGMENTS_PER_LOG != 0:
            return None
        first, last = self.name_segment(number), self.name_segment(number + SEGMENTS_PER_LOG - 1)
        return self.archive.complete.get(first[:16]) if first[:16] == last[:16] else None

    def find_end(self, until=float('inf')):
        """Returns the first missing segment, or `until` if no earlier one is missing."""
        number = self.first
        while number < until:
            if self.name_segment(number)[:16] not in self.archive.complete and self.read_upload(number) is None:
                return number
            number += SEGMENTS_PER_LOG if self.get_summary(number) else 1
        return until

    def find_last_upload(self, end, limit):
        """Returns the latest upload time below a limit, among the segments before `end`. Without any, it returns 0."""
        latest, number = 0, end
        while number > self.first:
            summary = self.get_summary(number - SEGMENTS_PER_LOG)
            if summary and number - SEGMENTS_PER_LOG >= self.first and not summary[0] < limit <= summary[1]:
                number, upload = number - SEGMENTS_PER_LOG, summary[1]
            else:
                number -= 1
                known = self.archive.complete.get(self.name_segment(number)[:16])
                # A directory that is known to have no later upload need not be listed.
                upload = known[1] if known and known[1] <= latest else self.read_upload(number)
            if upload < limit:
                latest = max(latest, upload)
        return latest

    def find_last_before(self, time):
        """Returns the last segment that was uploaded before a time, or else the first one.

        A former primary may upload a few segments much later than the following ones, so the search goes on for a directory's length.
        """
        found = number = self.first
        while number <= found + SEGMENTS_PER_LOG and (upload := self.read_upload(number)) is not None:
            if upload < time:
                found = number
            number += 1
        return found

    def find_hole(self):
        """Returns the first missing segment if later ones are archived, and since when they are. Otherwise None."""
        missing = self.find_end()
        later = []
        for directory in self.archive.directories:
            start = int(directory[8:], 16) * SEGMENTS_PER_LOG
            if start + SEGMENTS_PER_LOG <= missing:
                continue
            if start > missing and self.name_segment(start)[:16] == directory and (summary := self.get_summary(start)):
                later.append(summary[0])
                continue
            later += [at for name, at in self.archive.read_uploads(directory).items()
                      if parse_segment_number(name) > missing and name == self.name_segment(parse_segment_number(name))]
        return {'file': self.name_segment(missing), 'since': min(later)} if later else None

    def reaches(self, timeline):
        """Whether the archive has all WAL from the backup to the beginning of a later timeline."""
        if self.timeline != timeline or not self.ancestors:
            return False
        promotion = self.ancestors[-1][1] // SEGMENT_BYTES
        return self.find_end(promotion) == promotion
