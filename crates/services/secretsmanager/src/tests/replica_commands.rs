//! Golden tests of the protobuf encoding of replication commands, which are stored on disk and sent between Regions.
//! The field values are arbitrary. A changed hex string means that the format has changed.

use crate::tables::SecretRecord;
use crate::tables::state::{
    NewVersion, PromoteReplicaCommand, RemoveReplicasCommand, Replica, ReplicaOrigin, ReplicateSecretCommand,
    Replication, ReplicationReply, SendUnlinkCommand, SynchronizeSecretCommand, SynchronizedReplica,
    UnlinkReplicaCommand, UpdateSecretReplicaCommand, UpdateSecretReplicaReply,
};
use prost::Message;

#[test]
fn commands_and_records_are_pinned() {
    fn check(message: &impl Message, golden: &str) {
        assert_eq!(hex::encode(message.encode_to_vec()), golden);
    }

    let text = str::to_owned;
    let account = text("a");
    let name = text("n");
    let suffix = text("s");
    let region = text("r");

    // Adding a replica.
    let replica = Replica {
        region: region.clone(),
        kms_key_id: text("k"),
        since: 1,
        revision: 2,
        failure: text("f"),
        created: true,
        overwrite: true,
        ..Replica::default()
    };
    let replication = Some(Replication { region: text("o"), revision: 3, replicas: vec![replica] });
    let replicate = ReplicateSecretCommand {
        account: account.clone(),
        name: name.clone(),
        suffix: suffix.clone(),
        replication: replication.clone(),
    };
    check(&replicate, "0a016112016e1a017322180a016f10031a110a017212016b180120022a016630013801");
    check(
        &ReplicationReply { replication: replication.clone() },
        "0a180a016f10031a110a017212016b180120022a016630013801",
    );

    // Removing a replica.
    let regions = vec![region.clone()];
    let remove = RemoveReplicasCommand {
        account: account.clone(),
        name: name.clone(),
        suffix: suffix.clone(),
        regions,
        ..Default::default()
    };
    check(&remove, "0a016112016e1a0173220172");

    // Recording a replica's progress at the primary secret.
    let done = SynchronizedReplica {
        region: region.clone(),
        since: 1,
        revision: 2,
        failure: text("f"),
        kms_key_id: text("k"),
        gone: true,
    };
    let synchronize = SynchronizeSecretCommand {
        account: account.clone(),
        name: name.clone(),
        suffix: suffix.clone(),
        revision: 7,
        synchronized: vec![done],
    };
    check(&synchronize, "0a016112016e1a017320072a0f0a0172100118022201662a016b3001");

    // Updating the replica in its own Region, and the reply.
    let origin = Some(ReplicaOrigin { primary_region: text("p"), since: 4, revision: 5, ..ReplicaOrigin::default() });
    let secret =
        SecretRecord { name: name.clone(), replication, origin, partner: text("t"), ..SecretRecord::default() };
    let update = UpdateSecretReplicaCommand {
        account: account.clone(),
        secret: Some(secret),
        create: true,
        overwrite: true,
        versions: vec![NewVersion { version_id: text("v"), value: None }],
        failure: text("f"),
        ..Default::default()
    };
    check(
        &update,
        "0a0161122c12016e9201180a016f10031a110a017212016b180120022a0166300138019a01070a017010041805a2010174180120012a030a0176320166",
    );

    let reply =
        UpdateSecretReplicaReply { missing: vec![text("v")], failure: text("f"), kms_key_id: text("k"), gone: true };
    check(&reply, "0a01761201661a016b2001");

    // Promoting a replica.
    let promote = PromoteReplicaCommand { account: account.clone(), name: name.clone(), suffix: suffix.clone() };
    check(&promote, "0a016112016e1a0173");

    // Ending the link between a replica and its primary secret.
    let unlink = UnlinkReplicaCommand { account, name, suffix, region: region.clone(), since: 6, requester: None };
    check(&unlink, "0a016112016e1a01732201722806");
    check(
        &SendUnlinkCommand { unlink: Some(unlink), to: region, due_at: 8 },
        "0a0e0a016112016e1a017322017228061201721808",
    );
}
