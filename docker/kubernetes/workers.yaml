# Deploys workers for long simulations, and the job queue that connects them to your runs:
#
#   kubectl apply -f docker/kubernetes/workers.yaml
#   kubectl scale deployment flatline-workers --replicas 20
#   kubectl port-forward service/flatline-queue 6379 &
#   export FLATLINE_REDIS_PASSWORD=$(kubectl get secret flatline-queue -o jsonpath='{.data.password}' | base64 -d)
#   flatline run crash --simulate 1000h --workers redis://localhost:6379
#
# Build the image from docker/Dockerfile, and push it to a registry that your cluster can pull from.
apiVersion: v1
kind: Secret
metadata:
  name: flatline-queue
stringData:
  # change this password: anyone who knows it can submit jobs
  password: change-me
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: flatline-queue
  labels: &queue
    app: flatline-queue
spec:
  replicas: 1
  selector:
    matchLabels: *queue
  template:
    metadata:
      labels: *queue
    spec:
      containers:
        - name: valkey
          image: valkey/valkey:9.1
          # A full queue must reject jobs instead of evicting them. Persistence is off, because runs resend their jobs after a restart.
          command: ["sh", "-c", 'exec valkey-server --save "" --maxmemory 1500mb --maxmemory-policy noeviction --requirepass "$PASSWORD"']
          env:
            - name: PASSWORD
              valueFrom:
                secretKeyRef:
                  name: flatline-queue
                  key: password
          ports:
            - containerPort: 6379
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            runAsNonRoot: true
            runAsUser: 1000
            capabilities:
              drop: ["ALL"]
---
apiVersion: v1
kind: Service
metadata:
  name: flatline-queue
spec:
  selector:
    app: flatline-queue
  ports:
    - port: 6379
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: flatline-workers
  labels: &workers
    app: flatline-workers
spec:
  replicas: 4
  selector:
    matchLabels: *workers
  template:
    metadata:
      labels: *workers
    spec:
      # a worker finishes its current jobs before it exits
      terminationGracePeriodSeconds: 60
      containers:
        - name: worker
          image: flatline:latest
          args: ["worker", "redis://flatline-queue:6379", "--jobs", "2"]
          env:
            - name: FLATLINE_REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: flatline-queue
                  key: password
          resources:
            requests:
              cpu: "2"
              memory: 1Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            runAsNonRoot: true
            runAsUser: 1000
            capabilities:
              drop: ["ALL"]
