# Splits a simulated run into eight shards. Each pod runs one shard and saves it to a shared volume:
#
#   kubectl apply -f docker/kubernetes/shards.yaml
#   kubectl wait --for condition=complete job/flatline-shards --timeout 1h
#   kubectl apply -f docker/kubernetes/merge.yaml
#
# Build the image from docker/Dockerfile, and push it to a registry that your cluster can pull from.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: flatline-runs
spec:
  # pods on several nodes write to it; with a single node, ReadWriteOnce is enough
  accessModes: ["ReadWriteMany"]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: flatline-shards
spec:
  completionMode: Indexed
  # must match the count in --shard below
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 2
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
      containers:
        - name: flatline
          image: flatline:latest
          # Kubernetes counts from 0, and --shard from 1
          command:
            - sh
            - -c
            - |
              out="/runs/shards/$JOB_COMPLETION_INDEX"
              # remove the partial output of an earlier attempt
              rm -rf "$out"
              exec flatline run crash --simulate 1000h --shard "$((JOB_COMPLETION_INDEX + 1))/8" --out "$out"
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 2Gi
          volumeMounts:
            - name: runs
              mountPath: /runs
      volumes:
        - name: runs
          persistentVolumeClaim:
            claimName: flatline-runs
