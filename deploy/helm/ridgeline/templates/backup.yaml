{{- with .Values.backup }}
{{- if .enabled }}
{{- if eq (empty .s3) (empty .claim) }}
{{- fail "backup.enabled needs either backup.s3 or backup.claim" }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $.Release.Name }}-backup
  labels:
    {{ include "ridgeline.label" $ }}
spec:
  schedule: {{ .schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            # The services must not select this pod.
            app.kubernetes.io/name: {{ $.Release.Name }}-backup
        spec:
          {{- include "ridgeline.pod" $ | nindent 10 }}
          restartPolicy: Never
          {{- with .serviceAccount }}
          serviceAccountName: {{ . | quote }}
          {{- end }}
          containers:
            - name: backup
              image: {{ include "ridgeline.image" $ }}
              command: [sh, -ec]
              args:
                - |
                  if [ "`date -u +%u`" = "$FULL_ON_WEEKDAY" ]; then set -- --full; fi
                  ridgeline backup create "$FOLDER" "$@"
                  ridgeline backup verify "$FOLDER"
                  ridgeline backup prune "$FOLDER" --keep "$KEEP" --yes
              envFrom:
                - secretRef:
                    name: {{ required "backup.enabled needs backup.secret" .secret | quote }}
              env:
                - name: FOLDER
                  value: {{ .s3 | default "/backups/ridgeline" | quote }}
                - name: FULL_ON_WEEKDAY
                  value: {{ int .fullOnWeekday | quote }}
                - name: KEEP
                  value: {{ .keep | quote }}
                - name: RIDGELINE_SERVER
                  value: {{ $.Release.Name }}:8080
                {{- if $.Values.tls.secret }}
                - name: RIDGELINE_CA
                  value: /etc/ridgeline-tls/ca.crt
                {{- end }}
              resources:
                requests:
                  cpu: 500m
                  memory: {{ .memory | quote }}
                limits:
                  memory: {{ .memory | quote }}
              {{- include "ridgeline.restrictions" $ | nindent 14 }}
              volumeMounts:
                - name: tmp
                  mountPath: /tmp
                {{- if .claim }}
                - name: backups
                  mountPath: /backups
                {{- end }}
                {{- if $.Values.tls.secret }}
                - name: tls
                  mountPath: /etc/ridgeline-tls
                  readOnly: true
                {{- end }}
          volumes:
            - name: tmp
              emptyDir: {}
            {{- with .claim }}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ . | quote }}
            {{- end }}
            {{- with $.Values.tls.secret }}
            - name: tls
              secret:
                secretName: {{ . | quote }}
                items:
                  - key: ca.crt
                    path: ca.crt
            {{- end }}
{{- end }}
{{- end }}
