//! Every command that opens the file or backup of another node, with each kind of seal.

use super::{Shares, migrate, rejection, save, token, unseal};
use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tests::{Cluster, Dev, Options, lockstep};

const LOST: usize = 0;
const FROM_BACKUP: usize = 1;
const FROM_FILE: usize = 2;

/// The seal of all nodes.
#[derive(Default)]
struct Seal {
    sections: String,
    environment: Vec<(String, String)>,
    shares: Option<Shares>,
}

/// A KMS key, and the first file that has it.
struct SavedKey {
    id: String,
    ciphertext: Value,
    file: String,
}

#[tokio::test(flavor = "multi_thread")]
async fn disasters_with_a_key_file() -> Result<()> {
    let directory = tests::scratch();
    let key = directory.path().join("seal.key").display().to_string();
    lockstep(&["operator", "seal-key", &key, "--output", "json"])?;
    check(Seal { sections: format!("[seal]\nkind = \"file\"\npath = {key:?}\n"), ..Seal::default() }).await
}

#[tokio::test(flavor = "multi_thread")]
async fn disasters_with_shares_and_peers() -> Result<()> {
    let set = Shares::make("2", "3")?;
    let sections = set.section(true) + "[[seal]]\nkind = \"peers\"\n";
    check(Seal { sections, shares: Some(set), ..Seal::default() }).await
}

#[tokio::test(flavor = "multi_thread")]
async fn disasters_with_pkcs11() -> Result<()> {
    let directory = tests::scratch();
    let (library, configuration) = token(directory.path())?;
    let pin = directory.path().join("pin");
    std::fs::write(&pin, "seal-pin\n")?;
    let sections =
        format!("[seal]\nkind = \"pkcs11\"\nlibrary = {library:?}\ntoken = \"lockstep-seal\"\npin = {pin:?}\n");
    let environment = vec![("SOFTHSM2_CONF".to_owned(), configuration.display().to_string())];
    check(Seal { sections, environment, shares: None }).await
}

#[tokio::test(flavor = "multi_thread")]
async fn disasters_with_a_kms() -> Result<()> {
    let kms = Dev::start_with(&["--nodes", "1"])?;
    let created = kms.client()?.call("kms", "CreateKey", &json!({})).await?;
    let directory = tests::scratch();
    let sections =
        super::kms_section(kms.endpoint()?, super::ANYONE, &created["KeyMetadata"]["KeyId"], directory.path())?;
    check(Seal { sections, ..Seal::default() }).await
}

#[tokio::test(flavor = "multi_thread")]
async fn recover_needs_neither_shares_nor_the_lost_peers() -> Result<()> {
    const SURVIVOR: usize = 0;

    let seals = Shares::make("2", "3")?.section(false) + "[[seal]]\nkind = \"peers\"\n";
    let mut cluster = Cluster::start_with(Options { seals: Some(seals), ..Options::default() })?;
    let key = SavedKey::create(&cluster, "kept").await?;
    cluster.kill(1)?;
    cluster.kill(2)?;

    cluster.operator(SURVIVOR, &["recover", "--yes"])?;
    key.decrypt(&cluster, SURVIVOR).await
}

async fn check(seal: Seal) -> Result<()> {
    let options = Options { seals: Some(seal.sections.clone()), backups: true, ..Options::default() };
    let mut cluster = Cluster::prepare(&options)?;
    for number in [LOST, FROM_BACKUP, FROM_FILE] {
        cluster.environment(number).extend(seal.environment.clone());
        cluster.run(number)?;
    }
    seal.run(&cluster, LOST, &["init", "--account", tests::ACCOUNT])?;
    cluster.wait_ready(LOST)?;
    let (id, secret) = cluster.credential_of(tests::ACCOUNT)?;
    cluster.use_credentials(&id, &secret);

    // If the first file lacked the key, a merge would name it as a lost write.
    cluster.wait_audit_key(LOST)?;

    let first = SavedKey::create(&cluster, "first").await?;
    cluster.operator(LOST, &["backup", "now"])?;
    let restored = SavedKey::create(&cluster, "restored").await?;
    let merged = SavedKey::create(&cluster, "merged").await?;
    let last = SavedKey::create(&cluster, "last").await?;
    cluster.kill(LOST)?;

    // A copy leaves the bucket as it is, and otherwise takes the path of every restore from a backup.
    seal.run(&cluster, FROM_BACKUP, &["restore", "--copy"])?;
    first.decrypt(&cluster, FROM_BACKUP).await?;
    cluster.kill(FROM_BACKUP)?;

    seal.run(&cluster, FROM_FILE, &["snapshot", "restore", "--force", &first.file])?;
    first.decrypt(&cluster, FROM_FILE).await?;

    ensure!(restored.decrypt(&cluster, FROM_FILE).await.is_err(), "the key is lost");
    seal.run(&cluster, FROM_FILE, &["restore", "--key", &restored.id, "--from", &restored.file])?;
    cluster.client_at(FROM_FILE).call("kms", "EnableKey", &json!({ "KeyId": restored.id })).await?;
    restored.decrypt(&cluster, FROM_FILE).await?;

    // The node still has the shares.
    ensure!(merged.decrypt(&cluster, FROM_FILE).await.is_err(), "the key is lost");
    cluster.operator(FROM_FILE, &["lost-writes", "merge", "--from", &merged.file])?;
    merged.decrypt(&cluster, FROM_FILE).await?;

    // A node with another seal needs that of the lost node. The restart wipes the shares.
    let own_key = &cluster.zones()[FROM_FILE].seal;
    migrate(&cluster, FROM_FILE, &format!("[seal]\nkind = \"file\"\npath = {own_key:?}\n"))?;
    cluster.kill(FROM_FILE)?;
    cluster.run(FROM_FILE)?;
    cluster.wait_ready(FROM_FILE)?;
    rejection(&cluster, FROM_FILE, &["restore", "--key", &last.id, "--from", &last.file], "--seal-config")?;
    seal.give_shares(&cluster, FROM_FILE)?;
    let config = cluster.zones()[LOST].config.display().to_string();
    cluster.operator(FROM_FILE, &["lost-writes", "merge", "--from", &last.file, "--seal-config", &config])?;
    last.decrypt(&cluster, FROM_FILE).await
}

impl Seal {
    /// Runs a command. With shares, it must ask for them first.
    fn run(&self, cluster: &Cluster, number: usize, command: &[&str]) -> Result<()> {
        if self.shares.is_some() {
            rejection(cluster, number, command, "0 of 2 shares were given: use lockstep operator unseal")?;
        }
        self.give_shares(cluster, number)?;
        let warnings = cluster.operator(number, command)?["warnings"].take();
        ensure!(warnings.is_null(), "{command:?}: {warnings}");
        Ok(())
    }

    fn give_shares(&self, cluster: &Cluster, number: usize) -> Result<()> {
        if let Some(set) = &self.shares {
            unseal(cluster, number, &set.shares.join("\n"))?;
        }
        Ok(())
    }
}

impl SavedKey {
    async fn create(cluster: &Cluster, name: &str) -> Result<Self> {
        let client = cluster.client_at(LOST);
        let created = client.call("kms", "CreateKey", &json!({})).await?;
        let id = created["KeyMetadata"]["KeyId"].as_str().context("an id")?.to_owned();
        let encrypted = client.call("kms", "Encrypt", &json!({ "KeyId": id, "Plaintext": "a2VwdA==" })).await?;
        Ok(Self { id, ciphertext: encrypted["CiphertextBlob"].clone(), file: save(cluster, LOST, name)? })
    }

    async fn decrypt(&self, cluster: &Cluster, number: usize) -> Result<()> {
        cluster.wait_ready(number)?;
        let request = json!({ "CiphertextBlob": self.ciphertext });
        let decrypted = cluster.client_at(number).call("kms", "Decrypt", &request).await?;
        ensure!(decrypted["Plaintext"] == "a2VwdA==", "{decrypted}");
        Ok(())
    }
}
