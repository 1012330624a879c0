// The stack of test_real_stacks.py. The context has its `version`, and `broken` adds a resource that KMS rejects.
const cdk = require("aws-cdk-lib");

const { aws_acmpca: pca, aws_certificatemanager: acm, aws_iam: iam, aws_kms: kms, aws_secretsmanager: secrets, aws_ssm: ssm } = cdk;
const app = new cdk.App();
const version = app.node.getContext("version");
// This synthesizer sends the template in the request, so it needs neither a bucket nor `cdk bootstrap`.
const stack = new cdk.Stack(app, "app", { synthesizer: new cdk.LegacyStackSynthesizer() });

const key = new kms.Key(stack, "Key", { description: version, removalPolicy: cdk.RemovalPolicy.DESTROY });
const secret = new secrets.Secret(stack, "Secret", {
  secretName: "app/login",
  encryptionKey: key,
  generateSecretString: { secretStringTemplate: '{"username": "app"}', generateStringKey: "password" },
});
secret.addRotationSchedule("Rotation", {
  hostedRotation: secrets.HostedRotation.postgreSqlSingleUser(),
  automaticallyAfter: cdk.Duration.days(20 + Number(version)),
  rotateImmediatelyOnUpdate: false,
});
const parameter = new ssm.StringParameter(stack, "Parameter", {
  parameterName: "/app/user",
  stringValue: `${secret.secretValueFromJson("username").unsafeUnwrap()}-${version}`,
});
const role = new iam.Role(stack, "Role", { roleName: "app", description: version, assumedBy: new iam.AccountRootPrincipal() });
secret.grantRead(role);

const signingAlgorithm = "SHA256WITHECDSA";
const ca = new pca.CfnCertificateAuthority(stack, "Ca", {
  type: "ROOT",
  keyAlgorithm: "EC_prime256v1",
  signingAlgorithm,
  subject: { commonName: "Root" },
});
const certificateAuthorityArn = ca.attrArn;
const root = new pca.CfnCertificate(stack, "CaCertificate", {
  certificateAuthorityArn,
  certificateSigningRequest: ca.attrCertificateSigningRequest,
  signingAlgorithm,
  templateArn: "arn:aws:acm-pca:::template/RootCACertificate/V1",
  validity: { type: "YEARS", value: 10 },
});
const activation = new pca.CfnCertificateAuthorityActivation(stack, "Activation", {
  certificateAuthorityArn,
  certificate: root.attrCertificate,
});
const permission = new pca.CfnPermission(stack, "Permission", {
  certificateAuthorityArn,
  principal: "acm.amazonaws.com",
  actions: ["IssueCertificate", "GetCertificate", "ListPermissions"],
});
const certificate = new acm.PrivateCertificate(stack, "Certificate", {
  domainName: "app.example.com",
  certificateAuthority: pca.CertificateAuthority.fromCertificateAuthorityArn(stack, "Issuer", certificateAuthorityArn),
  keyAlgorithm: acm.KeyAlgorithm.EC_PRIME256V1,
});
certificate.node.addDependency(activation, permission);
new cdk.CfnOutput(stack, "CertificateArn", { value: certificate.certificateArn });

if (app.node.tryGetContext("broken")) {
  const alias = new kms.CfnAlias(stack, "Broken", { aliasName: "alias/aws/reserved", targetKeyId: "00000000" });
  alias.node.addDependency(key, secret, parameter, role);
}
