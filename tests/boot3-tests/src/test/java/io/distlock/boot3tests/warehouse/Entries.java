package io.distlock.boot3tests.warehouse;

import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Mapper;

@Mapper
interface Entries {

    @Insert("INSERT INTO entry VALUES (#{id})")
    void add(String id);
}
