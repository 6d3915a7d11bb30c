package io.ridgeline.cli.backup;

/// A problem with a backup folder, or with the choice of a backup. The message names the next step.
public final class BackupException extends RuntimeException {
    /// The kinds of problems, which are the error codes of the commands.
    public enum Code {
        /// The folder has no backup with the requested events.
        BACKUP_NOT_FOUND,
        /// A file is missing or has changed.
        BACKUP_DAMAGED,
        /// Another process is writing to the folder.
        BACKUP_LOCKED,
        /// The backup does not fit the cluster, the position, or this release.
        BACKUP_MISMATCH,
        /// The position at the requested time is not known exactly.
        TIME_MARKS_MISSING,
        /// The restore into a temporary node has failed, or its result differs from the backup.
        TRIAL_RESTORE_FAILED,
        /// The folder is encrypted, and no key is given.
        BACKUP_KEY_MISSING,
        /// The folder is encrypted with another key.
        BACKUP_KEY_WRONG,
        /// A key is given, but the folder is not encrypted.
        BACKUP_NOT_ENCRYPTED
    }

    private final Code code;
    private final boolean isReadError;

    BackupException(Code code, String message) {
        this(code, message, false);
    }

    private BackupException(Code code, String message, boolean isReadError) {
        super(message);
        this.code = code;
        this.isReadError = isReadError;
    }

    static BackupException damaged(String path, String problem) {
        return new BackupException(
                Code.BACKUP_DAMAGED,
                "%s %s; replace it with a copy, restore another backup with --backup, or run 'ridgeline backup create --full'"
                        .formatted(path, problem));
    }

    /// {@return the kind of problem}
    public Code code() {
        return code;
    }

    /// {@return the same problem, for a file that may be intact}
    BackupException asReadError() {
        return new BackupException(code, String.valueOf(getMessage()), true);
    }

    /// {@return whether the store has failed to return a file, as for lack of a permission}
    boolean isReadError() {
        return isReadError;
    }

    boolean concernsKey() {
        return code == Code.BACKUP_KEY_MISSING
                || code == Code.BACKUP_KEY_WRONG
                || code == Code.BACKUP_NOT_ENCRYPTED;
    }
}
