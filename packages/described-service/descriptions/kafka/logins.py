#!/usr/bin/python3
"""Issues, revokes and lists the logins of applications. A login is a SCRAM credential and its ACLs."""
import os
import re
import subprocess
import sys
from collections import defaultdict

MECHANISM = "SCRAM-SHA-512"

# Safety rule: node is the super user, and app has the ACLs of the shared login.
RESERVED_USERS = ["node", "app"]

# Safety rule: no application may change Moult's topic, which upgrades need, or Kafka's own.
RESERVED_TOPICS = ["moult", "__consumer_offsets", "__transaction_state", "__share_group_state", "__remote_log_metadata"]

# The rules of a policy. None allows AlterConfigs, with which an application could lower min.insync.replicas.
OPERATIONS = {
    ("read", "topic"): ["Read", "Describe", "DescribeConfigs"],
    ("write", "topic"): ["Write", "Describe", "DescribeConfigs"],
    ("manage", "topic"): ["Read", "Write", "Describe", "DescribeConfigs", "Create", "Delete", "Alter"],
    ("use", "group"): ["Read", "Describe", "Delete"],
    ("use", "transactional-id"): ["Write", "Describe"],
}

NAME = r"[A-Za-z0-9._-]{1,249}"
RESOURCE = re.compile(r"Current ACLs for resource `ResourcePattern\(resourceType=(\w+), name=(.*), patternType=(\w+)\)`")
ENTRY = re.compile(r"\(principal=User:(.*), host=(.*), operation=(\w+), permissionType=ALLOW\)")


def refuse(reason: str) -> None:
    print(reason, file=sys.stderr)
    sys.exit(3)


def administer(*words: str, secret: str = "") -> str:
    """Runs one of Kafka's tools, and returns its output. Safety rule: a secret goes to standard input, and is never an argument."""
    result = subprocess.run(["kafka-admin", *words], input=secret, capture_output=True, text=True, check=False)
    # A tool may print an error and still exit with 0.
    if result.returncode != 0 or re.search(r"^Error", result.stdout, re.MULTILINE):
        lines = [line for line in (result.stdout + result.stderr).splitlines() if re.match(r"[^\s\[]", line)]
        sys.exit(f"{words[0]} failed: {' '.join(lines[-2:])}")
    return result.stdout


def expand_prefix(prefix: str) -> str:
    """Returns the policy that a prefix stands for."""
    if not re.fullmatch(NAME, prefix):
        refuse("--prefix may have only letters, digits, dots, underscores and dashes, like the name of a topic.")
    # Safety rule: a prefix ends with a separator.
    if prefix[-1] not in "._-":
        refuse(f"--prefix {prefix} would also cover {prefix}2. End it with a dot, a dash or an underscore, or use --policy.")
    return f"manage topic {prefix}*\nuse group {prefix}*\nuse transactional-id {prefix}*"


def parse_policy(policy: str) -> dict[tuple[str, str, str], list[str]]:
    """Returns the names of resources by verb, kind and pattern type."""
    rules = defaultdict(list)
    for number, line in enumerate(policy.splitlines(), 1):
        words = line.partition("#")[0].split()
        if not words:
            continue
        if len(words) != 3 or tuple(words[:2]) not in OPERATIONS or not re.fullmatch(rf"{NAME}\*?|\*", words[2]):
            forms = ", ".join(f"{verb} {kind} NAME" for verb, kind in OPERATIONS)
            refuse(f"Line {number} of the policy must be one of: {forms}. A NAME that ends with * is a prefix.")
        verb, kind, name = words
        stem = name.removesuffix("*")
        covered = [topic for topic in RESERVED_TOPICS if topic == name or (name != stem and topic.startswith(stem))]
        if covered and verb in ("write", "manage"):
            refuse(f"{name} covers the topic {covered[0]}, which no application may change.")
        # Kafka's wildcard is the literal name *.
        if name in (stem, "*"):
            rules[verb, kind, "literal"].append(name)
        else:
            rules[verb, kind, "prefixed"].append(stem)
    if not rules:
        refuse("The policy has no rule.")
    return rules


def issue(user: str) -> None:
    if user in RESERVED_USERS:
        refuse(f"The user {user} is reserved.")
    rules = parse_policy(os.environ["MOULT_POLICY"] or expand_prefix(os.environ["MOULT_PREFIX"]))
    for (verb, kind, pattern), names in rules.items():
        operations = [f"--operation={operation}" for operation in OPERATIONS[verb, kind]]
        resources = [f"--{kind}={name}" for name in names]
        administer("AclCommand", "--add", f"--allow-principal=User:{user}", f"--resource-pattern-type={pattern}", *operations, *resources)
    credential = f"{MECHANISM}=password={os.environ['MOULT_PASSWORD']}\n"
    administer("ConfigCommand", "--alter", "--entity-type=users", f"--entity-name={user}", "--add-config-file=/dev/stdin", secret=credential)


def list_acls() -> list[dict[str, str]]:
    """Lists the ACLs that allow something."""
    acls = []
    resource = {}
    for line in administer("AclCommand", "--list").splitlines():
        if match := RESOURCE.search(line):
            resource = dict(zip(["kind", "name", "pattern"], match.groups()))
        elif match := ENTRY.search(line):
            acls.append({**resource, **dict(zip(["user", "host", "operation"], match.groups()))})
    return acls


def list_credentials() -> list[str]:
    """Lists the users that have a credential."""
    output = administer("ConfigCommand", "--describe", "--entity-type=users")
    return re.findall(rf"^SCRAM credential configs for user-principal '(.*)' are .*{MECHANISM}=", output, re.MULTILINE)


def remove_acls(user: str) -> None:
    """Removes the user's ACLs, including those that were added by hand. One call removes each of its operations from each resource."""
    batches = defaultdict(set)
    for acl in list_acls():
        if acl["user"] == user:
            kind = "user-principal" if acl["kind"] == "USER" else acl["kind"].lower().replace("_", "-")
            resource = "--cluster" if kind == "cluster" else f"--{kind}={acl['name']}"
            batches[kind, acl["pattern"]] |= {resource, f"--allow-host={acl['host']}", f"--operation={acl['operation'].replace('_', '')}"}
    for (_, pattern), options in batches.items():
        administer("AclCommand", "--remove", "--force", f"--allow-principal=User:{user}", f"--resource-pattern-type={pattern}", *sorted(options))
    if batches and any(acl["user"] == user for acl in list_acls()):
        sys.exit(f"{user} still has ACLs")


def revoke(user: str) -> None:
    # Safety rule: Kafka checks a credential only when a client connects, but the ACLs at every request.
    remove_acls(user)
    if user in list_credentials():
        administer("ConfigCommand", "--alter", "--entity-type=users", f"--entity-name={user}", f"--delete-config={MECHANISM}")


match sys.argv[1:]:
    case ["issue"]:
        issue(os.environ["MOULT_USER"])
    case ["revoke"]:
        revoke(os.environ["MOULT_USER"])
    case ["list"]:
        # An interrupted issue or revocation leaves only one of the two.
        print(*sorted({acl["user"] for acl in list_acls()} | set(list_credentials())), sep="\n")
    case _:
        sys.exit("expected issue, revoke or list")
