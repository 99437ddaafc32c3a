package io.distlock.boot3tests.warehouse;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Entry {

    @Id
    String id;
}
