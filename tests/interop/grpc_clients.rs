//! The example of `docs/grpc.md` as written: three nodes with TLS behind one name, the token of a role, and a leader that is killed.

use crate::production::{self, SOON};
use anyhow::{Result, ensure};
use tests::chaos::net::{self, Network};
use tests::pages::{block, code_blocks};
use tests::{Machine, checkout, until};

const PAGE: &str = "docs/grpc.md";

/// Prints the variables of a role's session. Needs those of an administrator.
const ROLE: &str = r#"
aws kms create-alias --alias-name alias/app --target-key-id $(aws kms create-key --query KeyMetadata.KeyId --output text)
aws iam create-role --role-name app >&2 --assume-role-policy-document \
  '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"111122223333"},"Action":"sts:AssumeRole"}]}'
aws iam put-role-policy --role-name app --policy-name app --policy-document \
  '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["kms:Encrypt","ssm:*"],"Resource":"*"}]}'
printf 'export AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s AWS_SESSION_TOKEN=%s' $(aws sts assume-role --output text \
  --role-arn arn:aws:iam::111122223333:role/app --role-session-name load --query 'Credentials.[AccessKeyId,SecretAccessKey,SessionToken]')
"#;

#[test]
fn no_call_of_grpcio_fails_or_takes_effect_twice() -> Result<()> {
    if !net::is_inside() {
        return net::inside("grpc_clients::no_call_of_grpcio_fails_or_takes_effect_twice");
    }
    let _network = Network::new(4)?;
    let (nodes, client) = (production::start()?, Machine::start(3, "client", true)?);
    for node in &nodes {
        node.run(r#"sed -i '/^\[tls\]/a names = ["lockstep.example"]' /etc/lockstep/lockstep.toml; lockstep operator reload"#)?;
        client.run(&format!("echo {} lockstep.example >>/etc/hosts", node.address))?;
    }
    let session = nodes[0].run(&format!(
        "lockstep operator rate set ssm:PutParameter 10000\neval \"$(lockstep operator user create ann --admin --output env)\"\n\
         export AWS_DEFAULT_REGION=eu-central-1 AWS_CA_BUNDLE=/etc/lockstep/ca.pem AWS_ENDPOINT_URL=https://{}:8443{ROLE}",
        nodes[0].address
    ))?;
    let (root, ca) = (checkout().display().to_string(), nodes[0].run("cat /etc/lockstep/ca.pem")?);
    client.run(&format!(
        "cd $HOME; ln -s {root}/proto; cat >ca.pem <<END\n{ca}END\ncat >example.py <<'END'\n{}\nEND\n\
         {session} AWS_REGION=eu-central-1 PYTHONPATH=. no_grpc_proxy=lockstep.example\n{}\n\
         (python {root}/tests/interop/grpc_load.py && echo done || echo failed) >out 2>&1 </dev/null &",
        code_blocks(PAGE, "python")?[0],
        block(PAGE, "grpc_tools.protoc")?
    ))?;
    let output = || client.run("cat $HOME/out").unwrap_or_default();
    let progress = || {
        let before = output().lines().count();
        let out = until("calls succeed", SOON, || {
            Some(output()).filter(|out| out.lines().count() > before + 2 || out.contains("failed"))
        });
        ensure!(out.is_ok_and(|out| !out.contains("failed")), "{}", output());
        Ok(())
    };
    for _ in 0..2 {
        progress()?;
        let leader = production::kill_leader(&nodes)?;
        progress()?;
        production::systemctl(leader, "start")?;
    }
    client.run("touch $HOME/stop")?;
    let out = until("the load ends", 3 * SOON, || {
        Some(output()).filter(|out| out.contains("done") || out.contains("failed"))
    })?;
    ensure!(out.ends_with("done\n"), "{out}");
    net::done();
    Ok(())
}
