# Watches heartbeats, and prints a weekly digest every Monday:
#
#   kubectl apply -f docker/kubernetes/watch.yaml
#   kubectl logs -f deployment/flatline-watch
#   kubectl exec deployment/flatline-watch -- flatline explain .flatline/watch
#   kubectl create job --from cronjob/flatline-letter letter-now
#   kubectl logs -f job/letter-now
#
# Your nodes send heartbeats to flatline-watch:7700, over UDP or TCP. Any pod that can reach this port may send, unless you add --peers.
# Build the image from docker/Dockerfile, and push it to a registry that your cluster can pull from.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: flatline-watch
spec:
  accessModes: ["ReadWriteOnce"]
  resources:
    requests:
      # a month of 100 peers with a heartbeat a second
      storage: 2Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: flatline-watch
  labels: &watch
    app: flatline-watch
spec:
  replicas: 1
  # only one watch can record to a directory
  strategy:
    type: Recreate
  selector:
    matchLabels: *watch
  template:
    metadata:
      labels: *watch
    spec:
      # a fixed hostname lets a new pod take over the directory of a killed one
      hostname: flatline-watch
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: flatline
          image: flatline:latest
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: ["ALL"] }
          # name your system, and its settings unless you use the defaults
          args: ["watch", "--system", "akka", "--host", "0.0.0.0", "--metrics", "9464", "--metrics-host", "0.0.0.0"]
          ports:
            - containerPort: 7700
              protocol: UDP
            - containerPort: 7700
              protocol: TCP
            - name: metrics
              containerPort: 9464
          resources:
            requests:
              cpu: 100m
              memory: 320Mi
            limits:
              # for flatline explain, which runs here too: the watch itself needs 320Mi
              memory: 1536Mi
          volumeMounts:
            - name: recordings
              mountPath: /flatline/.flatline
      volumes:
        - name: recordings
          persistentVolumeClaim:
            claimName: flatline-watch
---
apiVersion: v1
kind: Service
metadata:
  name: flatline-watch
spec:
  selector:
    app: flatline-watch
  ports:
    - name: udp
      port: 7700
      protocol: UDP
    - name: tcp
      port: 7700
      protocol: TCP
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: flatline-letter
spec:
  schedule: "0 8 * * 1"
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            fsGroup: 1000
            seccompProfile: { type: RuntimeDefault }
          # the volume is on the node of the watch
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels:
                      app: flatline-watch
          containers:
            - name: letter
              image: flatline:latest
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: { drop: ["ALL"] }
              command:
                - sh
                - -c
                # exit codes up to 3 are recommendations, not failures
                - |
                  flatline letter --time-zone Europe/Berlin > /tmp/letter.md; code=$?
                  cat /tmp/letter.md
                  # node -e 'fetch(process.env.CHAT, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ text: fs.readFileSync("/tmp/letter.md", "utf8") }) })'
                  [ $code -le 3 ]
              # the URL of a Slack or Mattermost incoming webhook, for the line above
              # env:
              #   - name: CHAT
              #     valueFrom: { secretKeyRef: { name: chat, key: url } }
              resources:
                requests:
                  cpu: "1"
                  memory: 512Mi
                limits:
                  # for 100 peers with a heartbeat a second
                  memory: 3Gi
              volumeMounts:
                - name: recordings
                  mountPath: /flatline/.flatline
                  readOnly: true
          volumes:
            - name: recordings
              persistentVolumeClaim:
                claimName: flatline-watch
