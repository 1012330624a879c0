//! The mix for OpenBao. A tenant is a token whose policy allows one transit key and one path of the KV engine.

use super::{HEADLINE, NODES, TENANTS};
use crate::connection::Call;
use crate::generator::Load;
use crate::openbao::{OpenBao, START_TIMEOUT, get, post};
use anyhow::Result;
use load_generator::mix::{NAMES, Operation, Step, plaintext, steps, value};
use serde_json::json;
use tests::until_async;

/// A cluster with the data of the mix.
pub(crate) struct OpenBaoMix {
    pub(crate) cluster: OpenBao,
    tenants: Vec<Tenant>,
}

struct Tenant {
    token: String,
    ciphertext: String,
}

impl OpenBaoMix {
    pub(crate) async fn start() -> Result<Self> {
        let mut mix = Self { cluster: OpenBao::start()?, tenants: Vec::new() };
        for tenant in 0..TENANTS {
            mix.tenants.push(create_tenant(&mix.cluster, tenant).await?);
        }

        // Standby nodes serve reads from their own copy, which may lack the last write.
        let last = |node| Step { operation: Operation::ReadParameter, node, tenant: TENANTS - 1, name: NAMES - 1 };
        let reads = mix.load_of((0..NODES).map(last).collect())?;
        until_async("all members of OpenBao have the data", START_TIMEOUT, || async { reads.send_once().await.ok() })
            .await?;
        Ok(mix)
    }

    pub(crate) fn load(&self) -> Result<Load> {
        self.load_of(steps(HEADLINE, NODES))
    }

    fn load_of(&self, steps: Vec<Step>) -> Result<Load> {
        let calls = steps.into_iter().map(|step| self.call(step)).collect::<Result<_>>()?;
        Ok(Load::new(calls).over_tls(self.cluster.tls()?))
    }

    fn call(&self, Step { operation, node, tenant, name }: Step) -> Result<Call> {
        let Tenant { token, ciphertext } = &self.tenants[tenant];
        let endpoint = self.cluster.endpoint(node);
        let value = value(tenant, name);

        Ok(match operation {
            Operation::ReadSecret => get(endpoint, token, &kv_path(tenant, "secrets", name))?.expecting(&value),
            Operation::ReadParameter => get(endpoint, token, &kv_path(tenant, "parameters", name))?.expecting(&value),
            Operation::WriteParameter => {
                let body = json!({"data": {"v": value}});
                post(endpoint, token, &kv_path(tenant, "parameters", name), &body)?.expecting("version")
            }
            Operation::Encrypt => {
                let body = json!({"plaintext": plaintext(tenant)});
                post(endpoint, token, &format!("/v1/transit/encrypt/t{tenant}"), &body)?.expecting("ciphertext")
            }
            Operation::Decrypt => {
                let body = json!({"ciphertext": ciphertext});
                post(endpoint, token, &format!("/v1/transit/decrypt/t{tenant}"), &body)?.expecting(&plaintext(tenant))
            }
        })
    }
}

async fn create_tenant(bao: &OpenBao, tenant: usize) -> Result<Tenant> {
    let policy = json!({"path": {
        format!("kv/data/t{tenant}/*"): {"capabilities": ["create", "read", "update"]},
        format!("transit/encrypt/t{tenant}"): {"capabilities": ["update"]},
        format!("transit/decrypt/t{tenant}"): {"capabilities": ["update"]},
    }});
    bao.run(&["write", &format!("sys/policies/acl/t{tenant}"), &format!("policy={policy}")])?;
    let token = bao.run(&["token", "create", &format!("-policy=t{tenant}"), "-field=token"])?;

    bao.run(&["write", "-force", &format!("transit/keys/t{tenant}")])?;
    let input = format!("plaintext={}", plaintext(tenant));
    let ciphertext = bao.run(&["write", "-field=ciphertext", &format!("transit/encrypt/t{tenant}"), &input])?;

    let leader = bao.leader()?;
    let mut writes = Vec::new();
    for name in 0..NAMES {
        let body = json!({"data": {"v": value(tenant, name)}});
        for directory in ["secrets", "parameters"] {
            writes.push(post(leader, &token, &kv_path(tenant, directory, name), &body)?);
        }
    }
    Load::new(writes).over_tls(bao.tls()?).send_once().await?;
    Ok(Tenant { token, ciphertext })
}

fn kv_path(tenant: usize, directory: &str, name: usize) -> String {
    format!("/v1/kv/data/t{tenant}/{directory}/{name}")
}
