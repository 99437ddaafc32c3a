package com.example.order;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Purchase {

    @Id
    long id;

    String item;
    boolean cancelled;

    Purchase() {}

    Purchase(long id, String item) {
        this.id = id;
        this.item = item;
    }
}
