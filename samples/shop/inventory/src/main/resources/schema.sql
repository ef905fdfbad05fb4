create table if not exists stock (
    item varchar(50) primary key,
    quantity int not null
) as values ('coffee', 1000), ('tea', 1000);
