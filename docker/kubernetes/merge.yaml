# Merges the shards from shards.yaml into one run, and writes its reports to /runs on the shared volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: flatline-merge
spec:
  backoffLimit: 0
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
          args: ["merge", "/runs/shards", "--out", "/runs"]
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 4Gi
          volumeMounts:
            - name: runs
              mountPath: /runs
      volumes:
        - name: runs
          persistentVolumeClaim:
            claimName: flatline-runs
