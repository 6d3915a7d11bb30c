package io.ridgeline.runtime.repair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import org.jboss.logging.Logger;

/// A file in the data folder that tells the folder from its copies (H20).
///
/// The file contains its own time of birth, or its inode if the file system has no such times. A
/// copy has the same content in another file. Neither value changes with a reboot, a remount, a new
/// owner or a rename. The file is replaced at each start and stop, so that an older content also
/// shows if it is written into the existing file.
///
/// @param folder the data folder
public record FolderIdentity(Path folder) {
    private static final Logger LOG = Logger.getLogger(FolderIdentity.class);
    private static final String BIRTH = "birth ";
    private static final String INODE = "inode ";

    Path file() {
        return folder.resolve("folder-identity");
    }

    /// {@return whether the folder was copied or moved to another file system since [#renew]}
    public boolean isCopy() {
        try {
            String recorded = Files.readString(file()).strip();
            return recorded.startsWith(BIRTH)
                    ? !recorded.equals(identityOf(file()))
                    : recorded.startsWith(INODE) && !recorded.equals(inodeOf(file()));
        } catch (NoSuchFileException _) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file(), e);
        }
    }

    /// Declares the folder an original. If that fails, as on a full disk, the old file stays.
    public void renew() {
        Path next = folder.resolve("folder-identity.next");
        try {
            Files.deleteIfExists(next);
            Files.createFile(next);
            // Without times of birth, Java reports the time of the last change instead.
            Files.setLastModifiedTime(next, FileTime.fromMillis(0));
            Files.writeString(next, identityOf(next) + "\n", StandardOpenOption.DSYNC);
            Files.move(next, file(), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.debugf(e, "cannot replace %s", file());
        }
    }

    private static String identityOf(Path file) throws IOException {
        FileTime birth = Files.readAttributes(file, BasicFileAttributes.class).creationTime();
        return birth.toMillis() == 0 ? inodeOf(file) : BIRTH + birth;
    }

    private static String inodeOf(Path file) throws IOException {
        boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        return INODE + (hasInodes ? Files.getAttribute(file, "unix:ino") : 0);
    }
}
