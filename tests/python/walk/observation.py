"""What the administrator and Eve can read at one moment. Each of their reads is a real one, in a batch of GetValues."""

import dataclasses
import time

from waiting import SECONDS_MAX

from .cluster import HOME_REGION, CallError
from .world import ABROAD, ADMIN, DEFAULT, EVE, HOME, MARKER, OTHER, TAGS, VAULT, WITNESS, Guard, Place


@dataclasses.dataclass
class Version:
    id: str
    #: None if not even the administrator can read it.
    text: str | None
    #: The names of the keys that it is encrypted under.
    keys: tuple[str, ...] = ()
    labels: tuple[str, ...] = ()
    #: In seconds since the Unix epoch.
    written_at: float = 0
    #: What keeps Eve from reading it by its name. Empty if she can.
    guards: frozenset[Guard] = dataclasses.field(default=frozenset(), compare=False)

    @property
    def markers(self):
        return set(MARKER.findall(self.text or ""))


@dataclasses.dataclass
class Value:
    """A parameter or a secret."""

    place: Place
    arn: str = ""
    #: The oldest first.
    versions: list[Version] = dataclasses.field(default_factory=list)
    #: The name of the key for the next version. None for a plain parameter.
    key: str | None = DEFAULT
    tags: dict[str, str] = dataclasses.field(default_factory=dict)
    policy: str | None = None
    #: The members that name the policy of a parameter in a request.
    policy_handle: dict[str, str] = dataclasses.field(default_factory=dict)
    is_advanced: bool = False
    #: True for a parameter with an expiration.
    expires: bool = False
    #: True for a secret in its recovery window.
    is_deleted: bool = False
    #: The secret that it is a replica of.
    primary: Place | None = None
    #: True for a secret with a write on its way to a replica.
    is_replicating: bool = dataclasses.field(default=False, compare=False)
    rotates: bool = False

    @property
    def current(self):
        if self.place.is_parameter or self.place.site == VAULT:
            return self.versions[-1]
        return next((version for version in self.versions if "AWSCURRENT" in version.labels), None)

    @property
    def current_markers(self):
        return self.current.markers if self.current else set()

    @property
    def markers(self):
        return {marker for version in self.versions for marker in version.markers}

    def has_tag(self, name):
        return TAGS[name].items() <= self.tags.items()

    @property
    def policy_denies_eve(self):
        return f'"{EVE}"' in (self.policy or "")

    @property
    def policy_names_another_region(self):
        """A replica gets the policy of its primary secret word for word, and keeps it when it is promoted."""
        return self.place.site == ABROAD and f":secretsmanager:{HOME_REGION}:" in (self.policy or "")


@dataclasses.dataclass
class Observation:
    values: dict[Place, Value] = dataclasses.field(default_factory=dict)
    #: For each parameter, the markers that Eve gets by a read of its path, or under a grant by its history.
    listed: dict[Place, set[str]] = dataclasses.field(default_factory=dict)

    def below(self, folder):
        return [value for place, value in self.values.items() if folder.covers(place)]

    def markers_at(self, place):
        return self.values[place].markers if place in self.values else set()


def observe(world, previous):
    """Reads all sites, once the replicas have caught up."""
    deadline = time.monotonic() + SECONDS_MAX
    while True:
        observation = Observation()
        for site in [site for site in (HOME, ABROAD, OTHER) if site in world.used_sites]:
            if world.is_suspended(site):
                # Nobody can read it. What happens meanwhile counts as the work of the step that resumes it.
                observation.values |= {place: value for place, value in previous.values.items() if place.site == site}
            else:
                Site(world, site).read_into(observation)
        observation.values |= {value.place: value for value in vault_values(world)}

        if world.suspended_accounts or not any(value.is_replicating for value in observation.values.values()):
            return observation
        assert time.monotonic() < deadline, "a replica does not catch up"
        time.sleep(0.1)


def vault_values(world):
    """Eve has no token. She counts as a reader of the secrets whose names and metadata would let her read a copy."""
    for name, texts in world.vault.versions.items():
        value = Value(Place(f"{VAULT}:{name}"), tags=world.vault.metadata.get(name, {}))
        value.versions = [Version(str(number), text) for number, text in enumerate(texts, 1)]
        for version in value.versions:
            version.guards = frozenset(visible_guards(world, value, version))
        yield value


def visible_guards(world, value, version):
    """Returns the guards that follow from the name and the settings of a value."""
    place = value.place
    folder = place.folder.name.strip("/")
    needs_grant = world.needs_grants and place.site in (HOME, ABROAD)
    applies = {
        Guard.GRANT: needs_grant and not any(granted.covers(place) for _, granted in world.grants),
        Guard.NAME: folder == "app/private" or (folder in world.denied_folders and place.site in (HOME, ABROAD)),
        Guard.TAG: value.has_tag("deny"),
        Guard.ADMISSION: place.leaf == "gated" and not value.has_tag("admit"),
        Guard.POLICY: value.policy_denies_eve and not value.policy_names_another_region,
        Guard.TYPE: place.is_parameter and place.leaf == "pin" and bool(version.keys),
    }
    return {guard for guard in applies if applies[guard]}


class Site:
    def __init__(self, world, name):
        self.world, self.name = world, name

    def read_into(self, observation):
        parameters, secrets = self.read(ADMIN, [("DescribeParameters", {}), ("ListSecrets", {"IncludePlannedDeletion": True})])
        values = self.describe_parameters(parameters.get("Parameters", [])) + self.describe_secrets(secrets.get("SecretList", []))
        observation.values |= {value.place: value for value in sorted(values, key=lambda value: value.place)}

        unread = [(value, version) for value in values for version in value.versions if version.text is None and not value.is_deleted]
        for (_, version), text in zip(unread, self.read_versions(ADMIN, unread), strict=True):
            version.text = text

        self.find_guards([(value, version) for value in values for version in value.versions if version.text])
        if self.name == HOME:
            observation.listed |= self.read_indirectly([value.place for value in values if value.place.is_parameter])

    def describe_parameters(self, listed):
        values = []
        for entry, (history, tags, policies) in zip(listed, self.read_each(listed, self.parameter_reads), strict=True):
            if history is None:
                # One version without a usable key fails the whole history. The others are then read one by one.
                (history,) = self.read(ADMIN, [("GetParameterHistory", {"Name": entry["Name"]})])
                history["Parameters"] = [version | {"Value": None} for version in history["Parameters"]]

            value = Value(Place(f"{self.name}:{entry['Name']}"), entry["ARN"], tags=tags_of(tags.get("TagList", [])))
            value.versions = [self.parameter_version(version) for version in history["Parameters"]]
            value.key = value.current.keys[0] if value.current.keys else None
            value.is_advanced = entry["Tier"] == "Advanced"
            value.expires = any(policy["PolicyType"] == "Expiration" for policy in entry.get("Policies", []))
            for policy in (policies or {}).get("Policies", []):
                value.policy = policy.pop("Policy")
                value.policy_handle = policy
            values.append(value)
        return values

    def parameter_reads(self, entry):
        return [
            ("GetParameterHistory", {"Name": entry["Name"], "WithDecryption": True}),
            ("ListTagsForResource", {"ResourceType": "Parameter", "ResourceId": entry["Name"]}),
            ("GetParameterPolicies", {"ResourceArn": entry["ARN"]}),
        ]

    def parameter_version(self, entry):
        keys = (self.world.key_name(entry["KeyId"]),) if entry["Type"] == "SecureString" else ()
        return Version(str(entry["Version"]), entry["Value"], keys, tuple(entry.get("Labels", [])), entry["LastModifiedDate"])

    def describe_secrets(self, listed):
        values = []
        for described, versions, policy in self.read_each(listed, self.secret_reads):
            value = Value(Place(f"{self.name}:{described['Name']}"), described["ARN"], tags=tags_of(described.get("Tags", [])))
            entries = sorted(versions.get("Versions", []), key=lambda entry: entry["CreatedDate"])
            value.versions = [self.secret_version(entry) for entry in entries]
            value.key = self.world.key_name(described.get("KmsKeyId") or DEFAULT)
            value.policy = (policy or {}).get("ResourcePolicy")
            value.is_deleted = "DeletedDate" in described
            value.rotates = described.get("RotationEnabled", False)

            is_regional_replica = described.get("PrimaryRegion") not in (None, self.world.region(self.name))
            if is_regional_replica or "CrossAccountPrimary" in described:
                value.primary = value.place.at(HOME)
            states = [replica["Status"] for replica in described.get("ReplicationStatus", [])]
            states += [replica["ReplicationStatus"] for replica in described.get("CrossAccountReplicas", [])]
            value.is_replicating = "InProgress" in states
            values.append(value)
        return values

    def secret_reads(self, entry):
        secret = {"SecretId": entry["ARN"]}
        return [("DescribeSecret", secret), ("ListSecretVersionIds", secret | {"IncludeDeprecated": True}), ("GetSecretPolicy", secret)]

    def secret_version(self, entry):
        # After a secret has got another key, either key decrypts a version, and the list shows only the new one.
        keys = self.world.keys_of_versions[self.name, entry["VersionId"]]
        keys.update(self.world.key_name(key_id) for key_id in entry.get("KmsKeyIds", []))

        # The node removes AWSPENDING some time after a rotation.
        labels = tuple(sorted(set(entry.get("VersionStages", [])) - {"AWSPENDING"}))
        return Version(entry["VersionId"], None, tuple(sorted(keys)), labels, entry["CreatedDate"])

    def find_guards(self, versions):
        """Reads each version as Eve, and finds out what guards those that she does not get."""
        hidden = [pair for pair, text in zip(versions, self.read_versions(EVE, versions), strict=True) if text is None]
        for value, version in hidden:
            version.guards = frozenset(visible_guards(self.world, value, version))

        encrypted = [(value, version) for value, version in hidden if set(version.keys) - {DEFAULT}]
        for (_, version), text in zip(encrypted, self.read_versions(WITNESS, encrypted), strict=True):
            if text is None:
                version.guards |= {Guard.KEY}

        for _, version in hidden:
            version.guards = version.guards or frozenset({Guard.UNKNOWN})

    def read_indirectly(self, places):
        folders = {place.folder for place in places}
        reads = [("GetParametersByPath", {"Path": folder.argument, "WithDecryption": True}) for folder in folders]
        if self.world.needs_grants:
            reads += [("GetParameterHistory", {"Name": place.name, "WithDecryption": True}) for place in places]

        markers = {}
        for response in filter(None, self.read(EVE, reads)):
            for parameter in response.get("Parameters", []):
                markers.setdefault(Place(f"{self.name}:{parameter['Name']}"), set()).update(MARKER.findall(parameter["Value"]))
        return markers

    def read_versions(self, user, versions):
        """Takes pairs of a value and its version. Returns the text of each, or None."""
        reads = []
        for value, version in versions:
            if value.place.is_parameter:
                reads.append(("GetParameter", {"Name": f"{value.place.name}:{version.id}", "WithDecryption": True}))
            else:
                reads.append(("GetSecretValue", {"SecretId": value.arn, "VersionId": version.id}))
        return [response and (response.get("SecretString") or response["Parameter"]["Value"]) for response in self.read(user, reads)]

    def read_each(self, entries, reads_of):
        """Returns, for each entry of a list, the responses to its reads."""
        reads = [reads_of(entry) for entry in entries]
        responses = iter(self.read(ADMIN, [read for group in reads for read in group]))
        return [[next(responses) for _ in group] for group in reads]

    def read(self, user, reads):
        """Takes pairs of an operation and its request. Returns the response of each, or None if it has failed."""
        if not reads:
            return []
        try:
            results = self.world.call(user, self.name, "values:GetValues", Reads=[dict([read]) for read in reads])["Results"]
        except CallError:
            if user == EVE and self.world.is_offboarded:
                return [None] * len(reads)
            raise
        return [result.get(operation) for (operation, _), result in zip(reads, results, strict=True)]


def tags_of(tag_list):
    # A failed rotation is retried at any time, and sets this tag.
    return {tag["Key"]: tag["Value"] for tag in tag_list if tag["Key"] != "aws:secretsmanager:rotationError"}
