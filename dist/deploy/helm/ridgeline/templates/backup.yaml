{{- $tls := include "ridgeline.tlsSecret" . }}
{{- with .Values.backup }}
{{- if .enabled }}
{{- if eq (empty .s3) (empty .claim) }}
{{- fail "backup.enabled needs either backup.s3 or backup.claim" }}
{{- end }}
{{- if and .s3 .secret (not .unencrypted) }}
{{- with lookup "v1" "Secret" $.Release.Namespace .secret }}
{{- if not (dig "data" "RIDGELINE_BACKUP_KEY" "" .) }}
{{- fail "backup.s3 needs RIDGELINE_BACKUP_KEY in backup.secret, or backup.unencrypted=true" }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "ridgeline.name" $ }}-backup
  labels:
    {{ include "ridgeline.label" $ }}
spec:
  schedule: {{ .schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # Otherwise a pod that never starts would block all later backups.
      activeDeadlineSeconds: {{ mul (.timeoutHours | default 23) 3600 }}
      template:
        metadata:
          labels:
            # The services must not select this pod.
            app.kubernetes.io/name: {{ include "ridgeline.name" $ }}-backup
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
                  ridgeline backup create "$FOLDER" "$@"{{ if .unencrypted }} --unencrypted{{ end }}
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
                  value: {{ include "ridgeline.name" $ }}:8080
                {{- if $tls }}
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
                {{- if $tls }}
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
            {{- with $tls }}
            - name: tls
              secret:
                secretName: {{ . | quote }}
                items:
                  - key: ca.crt
                    path: ca.crt
            {{- end }}
{{- end }}
{{- end }}
