# A cluster of three nodes. docs/cluster/deploying.md explains the image and the secret.
apiVersion: v1
kind: Service
metadata:
  name: varve
spec:
  clusterIP: None
  # The pods must find each other in order to become ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: varve
  ports:
    - {name: redis, port: 7000}
    - {name: postgresql, port: 5432}
    - {name: http, port: 9090}
    - {name: peers, port: 17000}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: varve
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: varve
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: varve
spec:
  serviceName: varve
  # Keep --peers in step with this number.
  replicas: 3
  # No pod is ready without a majority, so none may wait for another to start.
  podManagementPolicy: Parallel
  # Lets an updated pod take its shards back before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: varve
  template:
    metadata:
      labels:
        app.kubernetes.io/name: varve
    spec:
      # A stopping node first hands over the shards that it leads.
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: varve
      containers:
        - name: varve
          image: varve:0.5.0
          args:
            - -d
            - /data/node
            - cluster
            - run
            - --key=/etc/varve/cluster.key
            # To survive the loss of this volume, mount another one for backups.
            - --backup-dir=/data/backups
            - --host=$(POD).varve.$(NAMESPACE).svc
            - --peers
            - varve-0.varve.$(NAMESPACE).svc
            - varve-1.varve.$(NAMESPACE).svc
            - varve-2.varve.$(NAMESPACE).svc
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: VARVE_PASSWORD
              valueFrom:
                secretKeyRef: {name: varve, key: password}
          ports:
            - {name: redis, containerPort: 7000}
            - {name: postgresql, containerPort: 5432}
            - {name: http, containerPort: 9090}
            - {name: peers, containerPort: 17000}
          # Allows half an hour for the recovery of a large store.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          # The port closes briefly while a snapshot is installed.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 6
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: key, mountPath: /etc/varve, readOnly: true}
      volumes:
        - name: key
          secret:
            secretName: varve
            defaultMode: 0440
            items:
              - {key: cluster.key, path: cluster.key}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
