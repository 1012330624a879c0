# Keeps Kubernetes from stopping a voter for an update while another voter is down. It needs Kubernetes 1.30, and covers every release of the
# chart, of any version and in any namespace. It is not a template, because Helm would then need rights to the whole cluster.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lockstep-updates
spec:
  paramKind: { apiVersion: apps/v1, kind: StatefulSet }
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE] }
    objectSelector:
      matchLabels: { app.kubernetes.io/name: lockstep }
      matchExpressions:
        - { key: app.kubernetes.io/component, operator: NotIn, values: [read-replica] }
  matchConditions:
    # The second name is that of all controllers, where they have no service accounts.
    - name: by-the-controller
      expression: >-
        request.userInfo.username in ["system:serviceaccount:kube-system:statefulset-controller", "system:kube-controller-manager"]
  variables:
    - name: isWanted
      expression: >-
        !has(params.metadata.deletionTimestamp)
        && oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.uid == params.metadata.uid)
        && int(oldObject.metadata.name.substring(size(params.metadata.name) + 1)) < params.spec.replicas
    - name: isReady
      expression: >-
        oldObject.status.?conditions.orValue([]).exists(condition, condition.type == "Ready" && condition.status == "True")
    - name: areAllReady
      expression: params.status.?readyReplicas.orValue(0) >= params.spec.replicas
  validations:
    - expression: "!variables.isWanted || !variables.isReady || variables.areAllReady"
      message: another voter is down, so the update waits
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lockstep-updates
spec:
  policyName: lockstep-updates
  validationActions: [Deny]
  # Each StatefulSet of the chart in the pod's namespace.
  paramRef:
    selector:
      matchLabels: { app.kubernetes.io/name: lockstep }
    parameterNotFoundAction: Allow
