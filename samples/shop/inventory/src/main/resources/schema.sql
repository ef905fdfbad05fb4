create table if not exists stock (
    item varchar(50) primary key,
    quantity int not null
);
insert into stock select * from (values ('coffee', 1000), ('tea', 1000)) as items where not exists (select 1 from stock);
