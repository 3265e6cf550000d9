# A node and its worker inside the cluster whose GPUs they sell: docs/guides/CLUSTER.md.
#
# Replace each P2PNODE_IMAGE with the image that scripts/cluster-image has built. The pod starts once there is a secret
# named p2pnode with a passphrase, and with an invitation or a network.json.
apiVersion: v1
kind: Namespace
metadata:
  name: p2pnode
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# The worker can run commands in each pod of this namespace, so nothing else belongs here.
apiVersion: v1
kind: Namespace
metadata:
  name: p2pnode-leases
  labels:
    pod-security.kubernetes.io/enforce: baseline
---
# Your own pods cannot preempt what is sold, and leases never preempt yours.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: p2pnode
value: 1000000000
preemptionPolicy: Never
---
# A drain or an upgrade waits for running leases. Pods without a controller can only have a number here.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: leases
  namespace: p2pnode-leases
spec:
  minAvailable: 1000000
  selector:
    matchLabels: {p2pnode/role: lease}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: worker
  namespace: p2pnode
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: p2pnode-worker
  namespace: p2pnode-leases
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, patch, delete]
  - apiGroups: [""]
    resources: [pods/exec]
    verbs: [get, create]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list, create, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: p2pnode-worker
  namespace: p2pnode-leases
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: p2pnode-worker}
subjects:
  - {kind: ServiceAccount, name: worker, namespace: p2pnode}
---
# The kubelets' heartbeats, by which leases are metered.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: p2pnode-worker
  namespace: kube-node-lease
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: p2pnode-worker
  namespace: kube-node-lease
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: p2pnode-worker}
subjects:
  - {kind: ServiceAccount, name: worker, namespace: p2pnode}
---
# The worker reads all pods, to know which GPUs your own work has.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: p2pnode-worker
rules:
  - apiGroups: [""]
    resources: [nodes, pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: p2pnode-worker
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: p2pnode-worker}
subjects:
  - {kind: ServiceAccount, name: worker, namespace: p2pnode}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: p2pnode
  namespace: p2pnode
spec:
  # Two copies would sign with one key, which the market takes for fraud.
  replicas: 1
  selector:
    matchLabels: {app: p2pnode}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
  template:
    metadata:
      labels: {app: p2pnode}
      annotations:
        kubectl.kubernetes.io/default-container: node
    spec:
      serviceAccountName: worker
      priorityClassName: p2pnode
      # It may have to run on a machine that is for sale, and its volume may tie it to one.
      tolerations:
        - {key: p2pnode/for-sale, operator: Exists}
        - {key: nvidia.com/gpu, operator: Exists}
        - {key: amd.com/gpu, operator: Exists}
      # A service named p2pnode would add variables that the node takes for its settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10000
        runAsGroup: 10000
        fsGroup: 10000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: node
          image: P2PNODE_IMAGE
          imagePullPolicy: IfNotPresent
          command:
            - /bin/sh
            - -ec
            - |
              market=/etc/p2pnode-secret/network.json
              [ -e "$market" ] || market=$(cat /etc/p2pnode-secret/invitation)
              P2PNODE_PASSPHRASE=$(cat /etc/p2pnode-secret/passphrase)
              export P2PNODE_PASSPHRASE
              [ -e "$P2PNODE_DATA/identity.key" ] || p2pnode join -- "$market"
              exec p2pnode run
          env:
            - {name: P2PNODE_DATA, value: /var/lib/p2pnode/node}
            - {name: P2PNODE_WORKER, value: /run/p2pnode/worker.sock}
            - {name: P2PNODE_RENTERS, value: "1000"}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
          securityContext: &unprivileged
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, subPath: node, mountPath: /var/lib/p2pnode}
            - {name: socket, mountPath: /run/p2pnode}
            - {name: secret, mountPath: /etc/p2pnode-secret, readOnly: true}
        - name: worker
          image: P2PNODE_IMAGE
          imagePullPolicy: IfNotPresent
          command: [p2pnode, worker]
          args:
            - --engine=kubernetes
            - --storage=/var/lib/p2pnode/worker
            - --tools-image=P2PNODE_IMAGE
            - --priority-class=p2pnode
          resources:
            requests: {cpu: 50m, memory: 512Mi}
          securityContext: *unprivileged
          volumeMounts:
            - {name: data, subPath: worker, mountPath: /var/lib/p2pnode}
            - {name: socket, mountPath: /run/p2pnode}
            # Only the worker gets the token. The node talks to strangers.
            - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      volumes:
        - name: socket
          emptyDir: {}
        - name: secret
          secret: {secretName: p2pnode}
        - name: token
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
