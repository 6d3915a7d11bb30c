package io.ridgeline.storage.postgres.status;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.hibernate.annotations.Immutable;

/// A replica of a partition, see the table `replica`.
@Entity
@Immutable
@Table(name = "replica")
public class Replica extends PanacheEntityBase {
    @Id public int partition;

    /// The last entry whose events the view `events` shows; −1 if the replica was removed.
    public long indexed;
}
